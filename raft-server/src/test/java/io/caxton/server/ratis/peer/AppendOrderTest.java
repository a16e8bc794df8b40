package io.caxton.server.ratis.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AppendOrderTest {
  private final AppendOrder order = new AppendOrder();
  private final CompletableFuture<String> onItsWayToDisk = new CompletableFuture<>();

  @Test
  void shouldNotAcknowledgeARepetitionBeforeTheFirstIsOnDisk() throws IOException {
    CompletableFuture<String> first = order.next(() -> onItsWayToDisk);
    CompletableFuture<String> again = answeredAtOnce();
    assertThat(again).isNotDone();

    onItsWayToDisk.complete("durable");

    assertThat(first).isCompletedWithValue("durable");
    assertThat(again).isCompletedWithValue("known");
  }

  @Test
  void shouldGoOnAfterOneThatFailed() throws IOException {
    CompletableFuture<String> first = order.next(() -> onItsWayToDisk);
    CompletableFuture<String> next = answeredAtOnce();

    onItsWayToDisk.completeExceptionally(new IOException("not ready"));

    assertThat(first).isCompletedExceptionally();
    assertThat(next).isCompletedWithValue("known");
  }

  @Test
  void shouldNotWaitForWritesThatASnapshotMadeVoid() throws IOException {
    assertThat(order.next(() -> onItsWayToDisk)).isNotDone();

    order.forget();

    assertThat(answeredAtOnce()).isCompletedWithValue("known");
  }

  private CompletableFuture<String> answeredAtOnce() throws IOException {
    return order.next(() -> CompletableFuture.completedFuture("known"));
  }
}
