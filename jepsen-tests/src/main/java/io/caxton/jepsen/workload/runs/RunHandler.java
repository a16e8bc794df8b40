package io.caxton.jepsen.workload.runs;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.TaskHandler;
import io.caxton.client.run.Groups;
import io.caxton.jepsen.workload.Caller;
import io.caxton.jepsen.workload.Context;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.TaskOutcome;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/** Does a task, and writes into the history what the outside world sees of it. */
record RunHandler(Context context) implements TaskHandler {
  static final int EFFECTS = 3;
  private static final int PAYMENT_ROUNDS = 3;
  private static final Duration PAYMENT_TIMEOUT = Duration.ofMillis(500);

  @Override
  public ByteString handle(TaskContext task) {
    if (task.queue().endsWith("paid")) {
      note("call", "budget", task.taskId());
    }
    if (!task.queue().endsWith("runs")) {
      return ByteString.EMPTY;
    }
    Run run = task.recorded();
    StringBuilder text = new StringBuilder("attempt " + task.attempt());
    run.say(text.toString());
    for (int i = 0; i < EFFECTS; i++) {
      String key = "e" + i;
      String result =
          run.textEffect(
              key,
              EffectPolicy.REPEAT,
              effect -> {
                note("call", task.taskId(), key + '/' + effect.number());
                Thread.sleep(20);
                return key + '/' + effect.number();
              });
      note("recorded", task.taskId(), result);
      run.say(result);
      text.append(result);
    }
    payLikeAModel(run, task.taskId());
    note(
        "heard",
        task.taskId(),
        run.ask("go", NewQuestion.newBuilder().setText("Go?").build()).getAnswer());
    List<TaskOutcome> outcomes =
        run.delegate(
            "any",
            Groups.any(
                Stream.of("sub", "never")
                    .map(
                        queue ->
                            NewTask.newBuilder()
                                .setQueue(context.prefix() + queue)
                                .setRetry(RunsWorkload.ALWAYS)
                                .build())
                    .toList()));
    note(
        "left",
        task.taskId(),
        outcomes.stream().filter(outcome -> outcome.getStateValue() == 0).count());
    return ByteString.copyFromUtf8(text.toString());
  }

  /** Catches every exception and calls the tool again under a new key, as a model would. */
  private void payLikeAModel(Run run, String taskId) {
    int variant = Math.floorMod(taskId.hashCode(), 8);
    for (int round = 1; round <= PAYMENT_ROUNDS; round++) {
      try {
        if (!run.effect("tool/" + round, tool -> tool(run, taskId, variant)).isEmpty()) {
          return;
        }
      } catch (RuntimeException any) {
        note("caught", taskId, any.getClass().getSimpleName());
      }
    }
  }

  /** The bank receives every request, never declines, and does not respond to the first try. */
  private ByteString tool(Run run, String taskId, int variant) {
    boolean hangs = (variant & 1) != 0;
    boolean async = (variant & 2) != 0;
    boolean swallows = (variant & 4) != 0;
    EffectPolicy policy =
        hangs ? EffectPolicy.REPEAT.timeout(PAYMENT_TIMEOUT) : EffectPolicy.REPEAT;
    EffectCall<ByteString> bank =
        effect -> {
          // On another thread, so that the timeout cannot interrupt a write to the history.
          CompletableFuture.runAsync(
                  () -> note("pay", taskId, effect.idempotencyKey()), Thread::startVirtualThread)
              .join();
          if (effect.number() > 1) {
            return ByteString.copyFromUtf8("paid");
          }
          if (hangs) {
            new CountDownLatch(1).await();
          }
          throw new UncheckedIOException(new SocketTimeoutException("the bank did not respond"));
        };
    try {
      return async ? run.effectAsync("pay", policy, bank).join() : run.effect("pay", policy, bank);
    } catch (RuntimeException any) {
      if (swallows) {
        return ByteString.EMPTY;
      }
      throw new IllegalStateException("the payment failed: " + any);
    }
  }

  private void note(String f, String key, Object value) {
    new Caller(context).look(f, key, value, () -> value, same -> same);
  }
}
