package io.caxton.server.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QuietLogTest {
  @Test
  void shouldWantASnapshotOfALongLogOnlyWhenItRests() {
    Stream<Long> looks = Stream.of(1_000L, 1_000L, 20_000_000L, 30_000_000L, 30_000_100L, 0L);

    assertThat(looks.map(new QuietLog()::wantsSnapshot))
        .containsExactly(false, false, false, false, true, false);
  }
}
