package io.caxton.server.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** As crontab(5) has it. 1 November 2026 is a Sunday. */
class CronExpressionTest {
  private static final LocalDateTime START = LocalDateTime.parse("2026-11-01T00:00");

  @Test
  void shouldTakeWeeksThatBeginOnSunday() {
    List<Integer> sundayToThursday = List.of(1, 2, 3, 4, 5, 8);
    for (String week : List.of("SUN-THU", "0-4", "sun-4", "7-4", "0,1,2,3,4", "SUN,MON-THU")) {
      assertThat(days("0 9 * * " + week, 6)).as(week).isEqualTo(sundayToThursday);
    }
    assertThat(days("0 9 * * 7", 2)).isEqualTo(days("0 9 * * 0", 2)).containsExactly(1, 8);
    assertThat(days("0 9 * * FRI-SUN", 4)).containsExactly(1, 6, 7, 8);
  }

  @Test
  void shouldTakeADayFieldThatBeginsWithAStarForNoRestriction() {
    assertThat(days("0 9 */2 * MON", 4)).containsExactly(9, 23, 7, 21);
    assertThat(days("0 9 */2 * *", 3)).containsExactly(1, 3, 5);
    assertThat(days("0 9 13 * */5", 1)).containsExactly(13);
    assertThat(days("0 9 13 * FRI", 3)).as("either is enough").containsExactly(6, 13, 20);
    assertThat(days("0 9 1-31/2 * MON", 4)).as("either is enough").containsExactly(1, 2, 3, 5);
  }

  @Test
  void shouldKnowTheNicknames() {
    assertThat(next("@hourly", START)).hasToString("Optional[2026-11-01T01:00]");
    assertThat(next("@daily", START)).isEqualTo(next("@midnight", START));
    assertThat(next("@daily", START)).hasToString("Optional[2026-11-02T00:00]");
    assertThat(next("@weekly", START)).hasToString("Optional[2026-11-08T00:00]");
    assertThat(next("@Monthly", START)).hasToString("Optional[2026-12-01T00:00]");
    assertThat(next("@yearly", START)).isEqualTo(next("@annually", START));
    assertThat(next("@yearly", START)).hasToString("Optional[2027-01-01T00:00]");
  }

  @Test
  void shouldReadItWhateverTheCaseTheSpacesAndTheMachinesLanguage() {
    Locale before = Locale.getDefault();
    try {
      for (String language : List.of("en", "tr", "ar-EG", "th-TH-u-nu-thai")) {
        Locale.setDefault(Locale.forLanguageTag(language));
        assertThat(days(" 0\t9  *\u00a0apr-Jun   fri ", 1)).as(language).containsExactly(2);
      }
    } finally {
      Locale.setDefault(before);
    }
  }

  @Test
  void shouldFindTheRarestDay() {
    // 29 February on a Sunday, over the year 2100 that has none.
    assertThat(next("0 0 29 2 */7", LocalDateTime.parse("2088-03-01T00:00")))
        .hasToString("Optional[2128-02-29T00:00]");
    assertThat(next("0 0 29 FEB *", LocalDateTime.parse("2096-03-01T00:00")))
        .hasToString("Optional[2104-02-29T00:00]");
    assertThat(next("0 0 31 2,4,6,9,11 *", START)).isEmpty();
  }

  @Test
  void shouldSayWhatIsWrong() {
    refuse("0 0 9 * * *", "needs 5 fields", "has 6");
    refuse("", "has 0");
    refuse("@reboot", "@daily");
    refuse("CRON_TZ=Asia/Tokyo 0 9 * * *", "time zone");
    refuse("60 9 * * *", "minute \"60\" must be 0 to 59");
    refuse("0 9 * * MONDAY", "day of week \"MONDAY\"", "MON");
    refuse("0 22-2 * * *", "hour \"22-2\" is a descending range", "22-23,0-2");
    refuse("0 9 * * FRI-MON", "5-7,0-1");
    refuse("*/0 9 * * *", "step");
    refuse("*/90 * * * *", "step");
    refuse("0 9 ? * MON", "day of month \"?\"");
    refuse("0 9 L * *", "day of month \"L\"");
    refuse("0 9 1,,3 * *", "day of month \"\"");
    refuse("0 9 * * -1", "day of week \"-1\"");
  }

  private static void refuse(String expression, String... why) {
    assertThatThrownBy(() -> CronExpression.parse(expression))
        .as(expression)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(why);
  }

  private static Optional<LocalDateTime> next(String expression, LocalDateTime after) {
    return CronExpression.parse(expression).next(after);
  }

  /** Of the month. */
  private static List<Integer> days(String expression, int count) {
    List<Integer> days = new ArrayList<>();
    Optional<LocalDateTime> next = next(expression, START);
    while (days.size() < count) {
      days.add(next.orElseThrow().getDayOfMonth());
      next = next(expression, next.orElseThrow());
    }
    return days;
  }
}
