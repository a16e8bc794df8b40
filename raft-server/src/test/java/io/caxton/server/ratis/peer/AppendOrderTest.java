package io.caxton.server.ratis.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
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
  void shouldResetTheLogOnlyAfterPendingWrites() throws Exception {
    CompletableFuture<String> pending = order.next(() -> onItsWayToDisk);
    FutureTask<Boolean> reset = new FutureTask<>(() -> order.between(pending::isDone));
    Thread resetter = Thread.ofPlatform().start(reset);
    await().until(() -> reset.isDone() || resetter.getState() == Thread.State.TIMED_WAITING);

    onItsWayToDisk.complete("durable");

    assertThat(reset.get()).isTrue();
  }

  private CompletableFuture<String> answeredAtOnce() throws IOException {
    return order.next(() -> CompletableFuture.completedFuture("known"));
  }
}
