package io.caxton.testkit;

import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.invocation.InvocationParameters;
import dev.langchain4j.service.AiServices;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedTools;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Replays a conversation whose tools keep state. */
abstract class LangChain4jStateTestBase extends RunTestBase {

  record Session(Object connection) {}

  static final class Cart {
    private final String owner;
    private final List<Integer> items = new ArrayList<>();
    private int count;

    Cart(String owner) {
      this.owner = owner;
    }

    @Tool
    void add() {
      items.add(count++);
    }

    @Override
    public String toString() {
      return owner + count + items;
    }
  }

  Executor threads = Runnable::run;
  Supplier<Object> toolsObject;
  volatile LiveRun pass;

  record Tools(Object value, Consumer<InvocationParameters> reader) {
    @Tool
    void write(InvocationParameters parameters) {
      parameters.put("value", value);
    }

    @Tool
    void read(InvocationParameters parameters) {
      reader.accept(parameters);
    }
  }

  /** The first attempt fails after the conversation, and the second returns the report. */
  String twice(
      String script,
      Supplier<Map<String, Object>> initial,
      Consumer<InvocationParameters> tool,
      Function<InvocationParameters, String> report) {
    var model = new LangChain4jProgram(script.split(", "));
    var passes = new AtomicInteger();
    agent(
        "q",
        task -> {
          pass = (LiveRun) task.recorded();
          var parameters = new InvocationParameters(initial.get());
          AiServices.builder(LangChain4jProgram.Assistant.class)
              .chatModel(new RecordedModel(task.recorded(), "model", model, EffectPolicy.REPEAT))
              .tools(
                  RecordedTools.list(
                      task.recorded(),
                      EffectPolicy.REPEAT,
                      toolsObject != null
                          ? toolsObject.get()
                          : parameters.<Object>getOrDefault(
                              "tools", new Tools(new Object(), tool))))
              .executeToolsConcurrently(threads)
              .build()
              .chat("hello", parameters);
          if (passes.incrementAndGet() == 1) {
            throw new IllegalStateException("replay");
          }
          return bytes(report.apply(parameters));
        });
    return submit(retried("q", 3));
  }
}
