package io.caxton.server.ratis.append;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RetriesTest {
  @Test
  void shouldPauseHoweverLongAFollowerIsAwayAndLessThanItsTimeOut() {
    Retries retries = new Retries();
    assertThat(retries.failed()).isEqualTo(1);
    for (int i = 0; i < 30; i++) {
      retries.failed();
    }

    for (int i = 0; i < 100_000; i++) {
      assertThat(retries.failed()).isEqualTo(100);
    }
    retries.succeeded();
    assertThat(retries.failed()).isEqualTo(1);
  }
}
