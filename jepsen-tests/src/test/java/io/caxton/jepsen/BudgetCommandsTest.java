package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("api")
class BudgetCommandsTest {
  @RegisterExtension static final SharedNode shared = new SharedNode();

  private static String put(String arguments) {
    return shared.caxton(("budget put acme cents " + arguments).split(" ", -1)).output();
  }

  @Test
  void shouldShowThePeriodAndWhatAPutReset() {
    assertThat(put("5 --every month --zone Asia/Tokyo"))
        .contains("every month in Asia/Tokyo", "-01 00:00:00 +09:00");
    assertThat(shared.caxton("budget", "list").succeeded().output())
        .contains("every month in Asia/Tokyo", "-01 00:00:00 +09:00");
    assertThat(put("6")).contains("resets never", "reset calendar", "reset zone");
  }

  @Test
  void shouldExplainBadInput() {
    assertThat(put("5 --every day --zone Berlin")).contains("did you mean", "Europe/Berlin");
    assertThat(put("5 --every 1d --zone UTC")).contains("--zone needs --every day");
    assertThat(put("5 --every monthly")).contains("day, week or month");
    assertThat(put("-5")).contains("LIMIT", "-5");
  }
}
