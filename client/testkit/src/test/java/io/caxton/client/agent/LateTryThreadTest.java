package io.caxton.client.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.caxton.client.codec.Codec;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Pending;
import io.caxton.client.durable.StepFailed;
import io.caxton.client.durable.StepPolicy;
import io.caxton.client.durable.WaitCancelled;
import io.caxton.testkit.TestCluster;
import io.caxton.v1.NewTask;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a busy worker, the thread of a try can start after the handler has given that try up. */
class LateTryThreadTest {
  private final CompletableFuture<Thread> late = new CompletableFuture<>();
  private final CompletableFuture<Void> paying = new CompletableFuture<>();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotEndTheCallThatTheHandlerHasBegunSince(boolean isCancelled) throws Exception {
    AtomicInteger paid = new AtomicInteger();
    TaskHandler handler =
        task -> {
          DurableRun run = DurableRun.of(task, Codec.json());
          if (isCancelled) {
            Pending<String> quote = run.startStep("quote", String.class, () -> "");
            late.join();
            quote.cancel();
            assertThatThrownBy(quote::get).isInstanceOf(WaitCancelled.class);
          } else {
            StepPolicy brief = StepPolicy.ONCE.timeout(Duration.ofMillis(50));
            assertThatThrownBy(() -> run.step("quote", String.class, brief, () -> ""))
                .isInstanceOf(StepFailed.class);
            late.join();
          }
          run.effect(
              "pay",
              Integer.class,
              call -> {
                paying.complete(null);
                late.join().join();
                return paid.incrementAndGet();
              });
          return ByteString.EMPTY;
        };
    try (TestCluster cluster = TestCluster.start();
        Agent agent =
            Agent.builder(cluster.client())
                .id("a")
                .clock(this::clockThatDelaysTheFirstTry)
                .handler(handler)
                .start()) {
      cluster.client().tasks().submit(NewTask.newBuilder().setId("t").build()).join();
      assertThat(cluster.client().tasks().await("t", Duration.ofSeconds(60)).join().getState())
          .isEqualTo(TaskState.TASK_STATE_COMPLETED);
    }
    assertThat(paid).hasValue(1);
  }

  /** A try's thread checks the lease before it does anything else. */
  private long clockThatDelaysTheFirstTry() {
    boolean beginsTry =
        StackWalker.getInstance()
            .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("checkLease")));
    if (beginsTry && late.complete(Thread.currentThread())) {
      paying.join();
    }
    return System.nanoTime();
  }
}
