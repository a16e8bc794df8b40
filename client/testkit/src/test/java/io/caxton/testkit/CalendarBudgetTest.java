package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.run.Budgets;
import io.caxton.v1.CalendarPeriod;
import io.caxton.v1.Charge;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;

class CalendarBudgetTest extends RunTestBase {
  @Test
  void shouldRunWaitingWorkAtLocalMidnight() {
    ZoneId zone = ZoneId.of("Asia/Kathmandu");
    LocalDate day = caxton.now().atZone(zone).toLocalDate().plusDays(1);
    caxton.advance(Duration.between(caxton.now(), day.atTime(23, 30).atZone(zone)));
    Charge all = Budgets.charge("acme", "cents", 10);
    client.budgets().put(all, CalendarPeriod.CALENDAR_PERIOD_DAY, zone).join();
    agent("q", task -> called("worked"));
    result(submit(task("q", "").addCharges(all)));
    String second = submit(task("q", "").addCharges(all));
    awaitRemark(second, "resets at " + day + "T18:15:00Z");

    caxton.advance(Duration.ofMinutes(31));

    assertThat(result(second)).isEqualTo("worked");
    assertThat(budget().getPeriodEndWallMillis())
        .isEqualTo(day.plusDays(2).atStartOfDay(zone).toInstant().toEpochMilli());
    assertThat(budget().hasZoneOffsets()).isFalse();
  }
}
