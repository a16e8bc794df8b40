package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.durable.ChildFailed;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunFailed;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.v1.RepairedEntry;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResumeRunsTest extends WorkflowTestBase {
  private volatile boolean down = true;

  private String call(DurableRun run, String key, boolean reliable) {
    return run.effect(
        key,
        String.class,
        call -> {
          if (down && !reliable) {
            throw new FinalFailure("down");
          }
          return note(key);
        });
  }

  @Test
  void shouldResumeThroughAChildAndKeepAHandledFailure() throws Exception {
    serve(CHILD, (run, input) -> call(run, "mail", false));
    RunHandle<String> handle =
        start(
            (run, input) -> {
              try {
                call(run, "card", false);
              } catch (EffectFailed declined) {
                call(run, "bank", true);
              }
              try {
                run.call("child", CHILD, input);
              } catch (ChildFailed failed) {
                run.step("alert", String.class, () -> note("alert"));
                throw new FinalFailure("gave up", failed);
              }
              return run.id();
            });
    assertThatThrownBy(() -> handle.result(PATIENCE)).isInstanceOf(RunFailed.class);
    assertThat(handle.previewResume().getEntriesList())
        .filteredOn(RepairedEntry::getRunsAgain)
        .extracting(RepairedEntry::getKey)
        .containsExactly("child", "alert", "mail");
    down = false;
    assertThat(handle.resume()).isTrue();
    assertThat(handle.result(PATIENCE)).isEqualTo(handle.id());
    assertThat(calls).containsExactly("bank", "alert", "mail");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKnowAtANewMarkerThatAPaymentFollowedARetriedFailure(boolean nested) throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              try {
                call(run, "quote", false);
              } catch (EffectFailed unavailable) {
                // The order continues without a quote.
              }
              String way = !down && run.version("way", 1) > 0 ? "new" : "old";
              if (nested) {
                run.step(way, String.class, () -> call(run, way, true));
              } else {
                call(run, way, true);
              }
              call(run, "ship", false);
              return "version " + run.version("later", 1);
            });
    assertThatThrownBy(() -> handle.result(PATIENCE)).isInstanceOf(RunFailed.class);
    down = false;
    retry(handle.id(), "quote");
    assertThat(handle.result(PATIENCE)).isEqualTo("version 1");
    assertThat(calls).containsExactly("old", "quote", "ship");
  }

  @ParameterizedTest
  @ValueSource(strings = {"7", "I checked"})
  void shouldUseTheNoteOfAnAnswerOrLetAnOperatorSettle(String text) throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) ->
                "paid "
                    + run.effect(
                        "pay",
                        Integer.class,
                        EffectPolicy.holdFor("ops"),
                        call -> {
                          throw new TimeoutException(note("lost"));
                        }));
    handle.awaitQuestion("pay/unknown-1", PATIENCE).answer("done", "ops", text);
    if (!text.equals("7")) {
      assertFailsOnce(handle, "caxton effect settle");
      handle.settle("pay", 7, "ops");
      handle.resume();
    }
    assertThat(handle.result(PATIENCE)).isEqualTo("paid 7");
    assertThat(calls).containsExactly("lost");
  }

  @Test
  void shouldKeepThePlaceOfASlowThreadAfterAResume() throws Exception {
    var pool = closing(Executors.newVirtualThreadPerTaskExecutor());
    RunHandle<String> handle =
        start(
            (run, input) -> {
              var seen = new ConcurrentLinkedQueue<String>();
              var paying =
                  CompletableFuture.supplyAsync(() -> seen.add(call(run, "pay", false)), pool);
              var permit = paying.exceptionally(failure -> false);
              if (!down) {
                permit.completeOnTimeout(true, 300, TimeUnit.MILLISECONDS);
              }
              permit
                  .thenRunAsync(
                      () -> seen.add(run.step("model", String.class, () -> "model")), pool)
                  .get();
              paying.get();
              return seen.toString();
            });
    assertThatThrownBy(() -> handle.result(PATIENCE)).isInstanceOf(RunFailed.class);
    down = false;
    handle.resume();
    assertThat(handle.result(PATIENCE)).isEqualTo("[model, pay]");
  }

  @Test
  void shouldPauseBetweenStepsAndInsteadOfFailing() throws Exception {
    serve(
        FLOW.pauseOnFailure(),
        (run, input) -> {
          run.step("pause", Boolean.class, () -> FLOW.handle(client, run.id()).pause());
          run.step("next", String.class, () -> note("next"));
          return call(run, "pay", false);
        });
    RunHandle<String> handle = FLOW.submit(client, "");
    soon()
        .until(
            () -> client.tasks().get(handle.id()).join(),
            task -> task.hasPause() && task.getLeaseUntilTick() == 0);
    assertThat(calls).isEmpty();
    handle.resume();
    soon().until(handle::isPaused);
    down = false;
    handle.resume();
    assertThat(handle.result(PATIENCE)).isEqualTo("pay");
    assertThat(calls).containsExactly("next", "pay");
  }

  @Test
  @Tag("long")
  void shouldPauseTheShortRetriesOfANestedEffect() throws Exception {
    var tried = new AtomicBoolean();
    RunHandle<String> handle =
        start(
            (run, input) ->
                run.effect(
                    "tool",
                    String.class,
                    tool ->
                        run.effect(
                            "pay",
                            String.class,
                            call -> {
                              tried.set(true);
                              if (down) {
                                throw RetryAfter.release(Duration.ofMillis(50), "down");
                              }
                              return note("pay");
                            })));
    soon().untilTrue(tried);
    handle.pause();
    soon()
        .until(
            () -> client.tasks().get(handle.id()).join(),
            task -> task.hasPause() && task.getState() == TaskState.TASK_STATE_PENDING);
    down = false;
    handle.resume();
    assertThat(handle.result(PATIENCE)).isEqualTo("pay");
  }

  @Test
  void shouldContinueWithDeclaredOptionsAndAVersion() throws Exception {
    closing(
        Worker.builder(client)
            .version("v1")
            .declareOptions()
            .handle(
                FLOW.priority(7),
                (run, input) -> {
                  run.untyped().say(".");
                  String next = run.step("add", String.class, () -> input + "x");
                  return next.length() < 3 ? run.continueAsNew(next) : next;
                })
            .start());
    RunHandle<String> handle = FLOW.submit(client, "");
    assertThat(handle.result(PATIENCE)).isEqualTo("xxx");
    assertThat(ended(handle.id()))
        .extracting(Task::getPriority, Task::getVersion, Task::getContinuations)
        .containsExactly(7, "v1", 2L);
    assertThat(ended(FLOW.without("priority").submit(client, "xx").id()).getPriority()).isZero();
  }
}
