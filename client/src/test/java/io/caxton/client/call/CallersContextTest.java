package io.caxton.client.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.caxton.client.CaxtonClient;
import io.caxton.client.ClientTestBase;
import io.caxton.client.DefiniteFailure;
import io.caxton.v1.Call;
import io.grpc.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Callers that are gRPC services themselves: what befalls the call that they serve. */
class CallersContextTest extends ClientTestBase {
  private static final Duration SOON = Duration.ofMinutes(1);

  @Test
  void shouldAnswerOthersThoughTheCallerWhoSentTheirCallIsCancelled() throws Exception {
    CaxtonClient client = connectManual(builder());

    cluster.node(0).pause();
    List<CompletableFuture<?>> others = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      others.add(client.tasks().submit(task("other" + i)));
    }

    // when so many wait that the next one sends them all
    Context.CancellableContext inbound = Context.current().withCancellation();
    inbound.call(() -> others.add(client.tasks().submit(task("mine"))));
    inbound.call(() -> others.add(client.tasks().get("first")));
    await().until(() -> cluster.node(0).requests() >= 6);
    inbound.cancel(null);
    cluster.node(0).resume();

    assertThat(others).allSatisfy(call -> assertThat(call).succeedsWithin(SOON));
    // and no call broke off and was sent again
    assertThat(cluster.state().calls().stream().map(Call::getSequence)).doesNotHaveDuplicates();
  }

  @Test
  void shouldGiveUpWhenItsCallerDoes() throws Exception {
    CaxtonClient client = open(builder().callTimeout(Duration.ofHours(1)));
    client.tasks().submit(task("first")).join();
    cluster.node(0).pause();
    try (ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor()) {
      CompletableFuture<?> read =
          Context.current()
              .withDeadlineAfter(200, TimeUnit.MILLISECONDS, scheduler)
              .call(() -> client.tasks().get("first"));

      assertThat(read).failsWithin(SOON).withThrowableOfType(ExecutionException.class);
      assertThat(failure(read)).isInstanceOf(DefiniteFailure.class);
    }
  }
}
