package io.caxton.testkit;

import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.service.AiServices;
import dev.langchain4j.service.tool.ToolProviderResult;
import dev.langchain4j.service.tool.ToolService;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.TaskHandler;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedTools;
import io.caxton.testkit.LangChain4jProgram.Assistant;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/**
 * Runs the same programs without the adapter, with it, and in a replay. These are the kinds of tool
 * and service that the generated conversations in client/python/tests/adapters do not have.
 */
class LangChain4jDifferentialTest extends RunTestBase {
  private static final List<String> SCRIPTS =
      List.of(
          "orders nothing leer_ü future",
          "picture",
          "user",
          "pay:\"ten\",pay:10",
          "pay",
          "broken,pay:1",
          "missing");

  private final SoftAssertions softly = new SoftAssertions();
  private final Map<String, TaskHandler> handlers = new ConcurrentHashMap<>();
  private final List<Runnable> checks = new ArrayList<>();

  private void compare(
      String script,
      BiFunction<LangChain4jProgram, Run, AiServices<Assistant>> adapter,
      Function<AiServices<Assistant>, String> use) {
    LangChain4jProgram plain = new LangChain4jProgram(script.split(","));
    plain.custom = () -> plain.chat("nested");
    String expected = use.apply(plain.plain());
    LangChain4jProgram recorded = new LangChain4jProgram(script.split(","));
    List<String> observed = new CopyOnWriteArrayList<>();
    String id = submit(retried("q", 2));
    handlers.put(
        id,
        task -> {
          observed.add(use.apply(adapter.apply(recorded, task.recorded())));
          throw new IOException("replay");
        });
    checks.add(
        () -> {
          ended(id);
          softly.assertThat(observed).as(script).containsExactly(expected, expected);
          softly.assertThat(recorded.log).as(script).containsExactlyInAnyOrderElementsOf(plain.log);
        });
  }

  private void assertSame() {
    agent("q", task -> handlers.get(task.taskId()).handle(task));
    checks.forEach(Runnable::run);
    softly.assertAll();
  }

  @Test
  void shouldMatchWithAMapOfTools() {
    for (String script : SCRIPTS) {
      compare(script, LangChain4jProgram::recorded, LangChain4jProgram::observe);
      compare(
          script,
          LangChain4jProgram::recorded,
          service -> LangChain4jProgram.observe(LangChain4jProgram.strict(service)));
    }
    // A JSON syntax error is replayed as a substitute, which must read the same to the model.
    compare(
        "pay:{,pay:1",
        LangChain4jProgram::recorded,
        service -> LangChain4jProgram.observe(LangChain4jProgram.strict(service)));
    assertSame();
  }

  @Test
  void shouldMatchWithAListOrAProviderOfTools() {
    EffectPolicy timed = EffectPolicy.REPEAT.timeout(Duration.ofMinutes(1));
    for (String script : List.of("immediate", "!", "custom,=inner,pay:1", "user broken picture")) {
      for (boolean provider : List.of(false, true)) {
        compare(
            script,
            (program, run) -> {
              ChatModel model =
                  new RecordedModel(run, "model", program, timed).throwOriginalExceptions();
              program.custom = () -> model.chat("nested");
              AiServices<Assistant> service = AiServices.builder(Assistant.class).chatModel(model);
              return provider
                  ? service.toolProvider(
                      RecordedTools.provider(
                          run,
                          "tool",
                          timed,
                          request -> new ToolProviderResult(ToolService.findTools(program.tools))))
                  : service.tools(RecordedTools.list(run, timed, program.tools));
            },
            LangChain4jProgram::observe);
      }
    }
    assertSame();
  }

  @Test
  void shouldMatchWithAsynchronousServicesAndToolsThatStartInAnyOrder() {
    compare(
        "pay:1 pay:2 future,visible",
        LangChain4jProgram::recorded,
        service -> LangChain4jProgram.strict(service).build().later("hello").join());
    Deque<Runnable> waiting = new ArrayDeque<>();
    AtomicInteger uses = new AtomicInteger();
    Executor alternating =
        tool -> {
          waiting.add(tool);
          if (waiting.size() == 3) {
            (uses.incrementAndGet() % 2 == 0 ? waiting.reversed() : waiting).forEach(Runnable::run);
            waiting.clear();
          }
        };
    compare(
        "pay:1 pay:2 pay:3",
        LangChain4jProgram::recorded,
        service -> LangChain4jProgram.observe(service.executeToolsConcurrently(alternating)));
    assertSame();
  }
}
