package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.v1.ListEffectsRequest;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pool's thread inherits the scope of the run that created it, and then serves other runs. */
class LangChain4jSharedExecutorTest extends RunTestBase {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRecordEachCallInItsOwnRun(boolean virtual) {
    Thread.Builder threads = virtual ? Thread.ofVirtual() : Thread.ofPlatform();
    ExecutorService pool = closing(Executors.newSingleThreadExecutor(threads.factory()));
    var programs = Map.of("ann", program("ann"), "bob", program("bob"));
    var bothAnswered = new CountDownLatch(2);
    agent(
        "q",
        task -> {
          Run run = task.recorded();
          String name = task.payload().toStringUtf8();
          LangChain4jProgram program = programs.get(name);
          String inner =
              run.textEffect(
                  name,
                  EffectPolicy.REPEAT,
                  effect -> {
                    String answer =
                        program
                            .recorded(run)
                            .executeToolsConcurrently(pool)
                            .build()
                            .later("hello")
                            .join();
                    bothAnswered.countDown();
                    assertThat(bothAnswered.await(60, TimeUnit.SECONDS)).isTrue();
                    return answer;
                  });
          String outer = pool.submit(() -> program.converse(run, "pooled")).get();
          if (task.attempt() == 1) {
            throw new IOException("replay");
          }
          return bytes(inner + outer);
        });

    var ids =
        Maps.toMap(programs.keySet(), name -> submit(retried("q", 2).setPayload(bytes(name))));

    ids.forEach(
        (name, id) -> {
          assertThat(result(id)).isEqualTo(name + name);
          var effects =
              client
                  .runs()
                  .effects(ListEffectsRequest.newBuilder().setTaskId(id).build())
                  .join()
                  .getEffectsList();
          assertThat(effects)
              .map(effect -> effect.getKey().replaceAll("/[^/]+$", ""))
              .containsExactlyInAnyOrder(
                  name,
                  name + "/model",
                  name + "/model",
                  name + "/tool/custom",
                  name + "/tool/custom",
                  "pooled",
                  "pooled",
                  "tool/custom");
          assertThat(calls).filteredOn(name::equals).hasSize(3);
        });
  }

  /** The tool requests of all programs are equal. */
  private LangChain4jProgram program(String name) {
    var program = new LangChain4jProgram("custom:1 custom:2", "=" + name, "custom", "=" + name);
    program.custom = () -> called(name).toStringUtf8();
    return program;
  }
}
