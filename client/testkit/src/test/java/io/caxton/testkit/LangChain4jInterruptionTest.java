package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.invocation.InvocationParameters;
import dev.langchain4j.service.AiServices;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedTools;
import java.sql.Timestamp;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A tool is interrupted after a concurrent one has recorded a change to their tools object. */
class LangChain4jInterruptionTest extends RunTestBase {
  /** When the finished tool is replayed, relative to the repeat of the interrupted one. */
  enum Order {
    BEFORE,
    DURING
  }

  static final class Desk {
    final Map<String, Integer> rows = new ConcurrentHashMap<>();
    final List<Integer> seen = new CopyOnWriteArrayList<>();
    Timestamp placed;
    transient Runnable pay;
    transient Runnable subAgent;
    transient Consumer<Desk> research;

    @Tool
    void lookup() {
      pay.run();
      rows.put("order", 1);
      seen.add(1);
      placed = new Timestamp(1000);
    }

    @Tool
    void research() {
      research.accept(this);
    }

    void claim() {
      if (rows.putIfAbsent("claim", 1) == null) {
        subAgent.run();
      }
    }
  }

  @Test
  void shouldRepeatAToolThatLeavesTheObjectAlone() {
    assertRepeated(Order.DURING);
  }

  @Test
  @Tag("long")
  void shouldRepeatALateToolThatLeavesTheObjectAlone() {
    assertRepeated(Order.BEFORE);
  }

  @Test
  @Tag("long")
  void shouldRejectAToolThatChangesTheObjectAgain() {
    assertRejected(interrupt(Order.DURING, Desk::claim));
  }

  @Test
  @Tag("long")
  void shouldRejectALateToolThatWouldFindItsOwnClaim() {
    assertRejected(interrupt(Order.BEFORE, Desk::claim));
  }

  @Test
  @Tag("long")
  void shouldRejectAToolWhoseTemporaryMarkWasRecorded() {
    assertRejected(
        interrupt(
            Order.DURING,
            desk -> {
              desk.claim();
              desk.rows.remove("claim");
            }));
  }

  private void assertRepeated(Order order) {
    assertThat(result(interrupt(order, desk -> desk.subAgent.run())))
        .isEqualTo("{order=1} [1] 1000");
    assertThat(calls).containsExactly("paid");
  }

  private void assertRejected(String id) {
    assertThat(ended(id).getFailuresList().getLast().getMessage())
        .contains("<this>/rows", "one at a time");
  }

  /** The first attempt is interrupted, the second repeats the tool, and the third only replays. */
  private String interrupt(Order replay, Consumer<Desk> research) {
    var model = new LangChain4jProgram("lookup research");
    var subModel = new LangChain4jProgram();
    var interrupted = new CompletableFuture<Void>();
    var repeated = new CompletableFuture<String>();
    agent(
        "q",
        task -> {
          var run = (LiveRun) task.recorded();
          boolean first = !interrupted.isDone();
          var researching = new CompletableFuture<Void>();
          var lookedUp = new CompletableFuture<Void>();
          var now = CompletableFuture.completedFuture(null);
          var desk = new Desk();
          desk.research = research;
          desk.pay = () -> called("paid");
          desk.subAgent =
              () -> {
                researching.complete(null);
                lookedUp.join();
                subModel.converse(run, "sub");
                if (interrupted.complete(null)) {
                  throw run.fail(new IllegalStateException("interrupted"));
                }
              };
          List<CompletableFuture<?>> starts =
              first || (replay == Order.DURING && !repeated.isDone())
                  ? List.of(researching, now)
                  : List.of(now, repeated.isDone() ? now : lookedUp);
          var next = new AtomicInteger();
          Executor threads =
              tool -> {
                int index = next.getAndIncrement();
                Thread.startVirtualThread(
                    () -> {
                      starts.get(index).join();
                      tool.run();
                      lookedUp.complete(null);
                    });
              };
          AiServices.builder(LangChain4jProgram.Assistant.class)
              .chatModel(new RecordedModel(run, "model", model, EffectPolicy.REPEAT))
              .tools(RecordedTools.list(run, EffectPolicy.REPEAT, desk))
              .executeToolsConcurrently(threads)
              .build()
              .chat("hello", new InvocationParameters());
          String state = desk.rows + " " + desk.seen + " " + desk.placed.getTime();
          if (repeated.complete(state)) {
            throw new IllegalStateException("replay");
          }
          assertThat(state).isEqualTo(repeated.join());
          return bytes(state);
        });
    return submit(retried("q", 3));
  }
}
