package io.caxton.client.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class DurationConverterTest {
  private final DurationConverter converter = new DurationConverter();

  @Test
  void shouldReadDurationsAsPeopleTypeThem() {
    assertThat(converter.convert("0")).isZero();
    assertThat(converter.convert("500ms")).hasMillis(500);
    assertThat(converter.convert("1.5s")).hasMillis(1_500);
    for (String text :
        List.of("90m", "1h30m", "1h 30m", "1.5 hours", "90 min", "PT1H30M", "1H30M")) {
      assertThat(converter.convert(text)).as(text).hasMinutes(90);
    }
    for (String text : List.of("14d", "2w", "2 weeks", "14 days", "P14D")) {
      assertThat(converter.convert(text)).as(text).hasDays(14);
    }
    assertThat(converter.convert("100000d")).isEqualTo(Duration.ofDays(100_000));
  }

  @Test
  void shouldRefuseWhatItWouldHaveToGuess() {
    for (String text : List.of("", "5", "1,5h", "h", "5x", "1h30", "1 month", "PT", "P1M", "٥s")) {
      assertThatThrownBy(() -> converter.convert(text))
          .as("'%s'", text)
          .hasMessageContaining("is not a duration");
    }
  }

  @Test
  void shouldRefuseWhatWouldBecomeAnotherValue() {
    assertThatThrownBy(() -> converter.convert("999999999999d")).hasMessageContaining("100000d");
    assertThatThrownBy(() -> converter.convert("0.4ms")).hasMessageContaining("less than 1ms");
    assertThatThrownBy(() -> converter.convert("PT-5M")).hasMessageContaining("between 0");
    assertThatThrownBy(() -> Range.millis("--wait", Duration.ofDays(50), Duration.ofDays(1)))
        .hasMessage("--wait is 4320000000 ms, must be at most 86400000 ms");
  }
}
