package io.caxton.server.degrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OverloadTest {
  private final Overload overload = new Overload();

  /** The verdicts of so many tenths of a second. */
  private List<Boolean> looks(int count, boolean busy, boolean crowded) {
    return Stream.generate(() -> overload.look(100, busy, crowded)).limit(count).toList();
  }

  @Test
  void shouldLetBurstsPass() {
    for (int i = 0; i < 10; i++) {
      assertThat(looks(2, true, false)).containsOnly(false);
      looks(8, false, false);
    }
  }

  @Test
  void shouldSeeAFloodThatHasGaps() {
    for (int i = 0; i < 3; i++) {
      looks(1, true, false);
      looks(1, false, false);
    }
    assertThat(looks(1, true, false)).containsExactly(true);
  }

  @Test
  void shouldEndThreeSecondsAfterTheLoad() {
    assertThat(looks(6, true, false).getLast()).isTrue();
    assertThat(looks(40, false, false).indexOf(false)).isEqualTo(29);
  }

  @Test
  void shouldTryFullSpeedAgainThoughSlowedWorkKeepsComing() {
    looks(6, true, false);
    assertThat(looks(2_000, false, true).indexOf(false)).isEqualTo(1_199);
  }
}
