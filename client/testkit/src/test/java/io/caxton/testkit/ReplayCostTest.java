package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.AgentEpoch;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.TaskHandler;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.effect.RunLine;
import io.caxton.client.agent.effect.RunLog;
import io.caxton.client.codec.Codec;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.run.Groups;
import io.caxton.client.store.References;
import io.caxton.v1.EffectState;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.Task;
import io.caxton.v1.TaskOutcome;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the reads and writes that a resumed handler makes. */
class ReplayCostTest extends WorkflowTestBase {

  @Test
  void shouldReadOnceAndWriteNothingForSettledEntries() throws Exception {
    serve(CHILD, (run, input) -> input);
    AtomicReference<TaskContext> real = new AtomicReference<>();
    TaskHandler handler =
        task -> {
          DurableRun run = DurableRun.of(task, Codec.json());
          real.compareAndSet(null, task);
          Run untyped = run.untyped();
          run.step("step", () -> {});
          run.now("now");
          untyped.effect("effect", call -> bytes("done"));
          assertThatThrownBy(
                  () ->
                      untyped.effect(
                          "failed",
                          call -> {
                            throw new IOException("rejected");
                          }))
              .isInstanceOf(EffectFailed.class);
          String answer =
              untyped
                  .ask("ask", NewQuestion.newBuilder().setText("Pay?").setPermits("9").build())
                  .getAnswer();
          List<TaskOutcome> outcomes =
              untyped.delegate(
                  "group",
                  Groups.any(
                      List.of(task("child", "\"a\"").build(), task("unserved", "").build())));
          run.any(
                  "any",
                  run.start("child", CHILD, "b"),
                  run.startSleep("loser", Duration.ofDays(1)))
              .get();
          run.all("all", List.of(run.startSleep("nap", Duration.ZERO)));
          return bytes(answer + outcomes);
        };
    agent("flow", handler);
    String id = submit(task("flow", ""));
    client.questions().answer(openQuestion().getId(), "yes", "ops").join();
    String result = result(id);
    String runId = ended(id).getRunId();

    RunLog line =
        new RunLine(client.fleet(), new AgentEpoch("flow", 1), failure -> false, () -> false);
    LiveRun replay =
        new LiveRun(
            proxy(
                RunLog.class,
                (self, method, arguments) -> {
                  note(method.getName());
                  return method.invoke(line, arguments);
                }),
            RunItem.newBuilder().setTaskId(id),
            runId,
            () -> false,
            Thread.currentThread());
    assertThat(
            handler.handle(
                proxy(
                    TaskContext.class,
                    (self, method, arguments) ->
                        method.getName().equals("recorded")
                            ? replay
                            : method.invoke(real.get(), arguments))))
        .isEqualTo(bytes(result));
    assertThat(networkCalls()).containsExactly("entries");
    assertThat(result).isEqualTo("yes" + line.outcomes(runId + "/group"));
  }

  @Test
  void shouldMakeOneWriteAndNoReadForAFirstStep() throws Exception {
    RunResult recorded =
        RunResult.newBuilder()
            .setRunId("run")
            .setEffect(RecordedEffect.newBuilder().setState(EffectState.EFFECT_STATE_DONE))
            .build();
    LiveRun first =
        new LiveRun(
            proxy(
                RunLog.class,
                (self, method, arguments) ->
                    switch (note(method.getName())) {
                      case "record" -> recorded;
                      case "stepCode" -> arguments[1];
                      default -> References.NONE;
                    }),
            RunItem.newBuilder(),
            "",
            () -> false,
            Thread.currentThread());
    DurableRun run =
        DurableRun.of(proxy(TaskContext.class, (self, method, arguments) -> first), Codec.json());
    run.step("one", () -> {});
    run.step("two", () -> {});
    assertThat(networkCalls()).containsExactly("record", "record");
  }

  @Test
  @Tag("long")
  void shouldMakeALinearNumberOfWritesForAThousandWaits() throws Exception {
    int waits = 1_000;
    Semaphore suspended = new Semaphore(0);
    closing(
        Worker.builder(client)
            .onAttemptEnd(end -> suspended.release())
            .handle(
                FLOW,
                (run, input) ->
                    "sum "
                        + IntStream.range(0, waits)
                            .map(i -> run.signal("wait-" + i, "number", Integer.class))
                            .sum())
            .start());
    RunHandle<String> handle = FLOW.submit(client, "");
    for (int i = 0; i < waits; i++) {
      assertThat(suspended.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
      handle.signal("number", i);
    }
    assertThat(handle.result(PATIENCE)).isEqualTo("sum 499500");

    // A wait costs the suspension and the signal, and a resumption unless the signal is prompt.
    Task task = ended(handle.id());
    long commands = task.getRevision() - task.getSubmittedPosition();
    System.out.println(commands + " commands for " + waits + " waits");
    assertThat(commands).isBetween(2L * waits, 4L * waits);
  }

  private Stream<String> networkCalls() {
    return calls.stream()
        .filter(
            name ->
                !Set.of("reached", "beforeCall", "stepCode", "references", "identity")
                    .contains(name));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
