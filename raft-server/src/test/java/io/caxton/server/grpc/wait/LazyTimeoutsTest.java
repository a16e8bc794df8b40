package io.caxton.server.grpc.wait;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LazyTimeoutsTest {
  @Test
  void shouldEndEachWaitAfterItsOwnTime() {
    LazyTimeouts timeouts = new LazyTimeouts();
    CompletableFuture<Boolean> distant = new CompletableFuture<>();
    timeouts.add(distant, 3_600_000);
    for (long millis : List.of(1L, 400L, 300L)) {
      CompletableFuture<Boolean> wait = new CompletableFuture<>();
      long began = System.nanoTime();
      timeouts.add(wait, millis);
      assertThat(wait.join()).isFalse();
      assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(millis * 1_000_000);
    }
    assertThat(distant.complete(true)).isTrue();
  }
}
