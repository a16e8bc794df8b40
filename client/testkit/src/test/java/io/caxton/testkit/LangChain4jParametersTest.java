package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.invocation.InvocationParameters;
import dev.langchain4j.service.AiServices;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedTools;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What a new tool call finds in the invocation parameters after a replay. */
class LangChain4jParametersTest extends RunTestBase {

  private record Hold(String id, List<LangChain4jProgram.Order> orders) {}

  private record Session(Object connection) {}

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

  /** The first attempt ends between the two tools, because the model names an unknown one. */
  private String replay(Object value, Consumer<InvocationParameters> reader) {
    var model = new LangChain4jProgram("write", "missing", "read");
    agent(
        "q",
        task ->
            bytes(
                AiServices.builder(LangChain4jProgram.Assistant.class)
                    .chatModel(
                        new RecordedModel(task.recorded(), "model", model, EffectPolicy.REPEAT))
                    .tools(
                        RecordedTools.list(
                            task.recorded(), EffectPolicy.REPEAT, new Tools(value, reader)))
                    .build()
                    .chat("hello", new InvocationParameters())
                    .content()));
    return submit(retried("q", 2));
  }

  @Test
  void shouldRestoreNestedRecords() {
    Hold hold = new Hold("h", List.of(new LangChain4jProgram.Order(null, 5)));

    result(
        replay(hold, parameters -> called(hold.equals(parameters.get("value")) ? "held" : "paid")));

    assertThat(calls).containsExactly("held");
  }

  @Test
  void shouldLetAToolRebuildALostValue() {
    result(
        replay(
            new Session(new Object()),
            parameters -> {
              if (!parameters.containsKey("value")) {
                parameters.put("value", new Session("rebuilt"));
              }
              called(parameters.<Session>get("value").connection().toString());
            }));

    assertThat(calls).containsExactly("rebuilt");
  }

  @Test
  void shouldRestoreThePlainPartOfACollection() {
    var mixed = new ArrayList<>(List.of("plain", new AtomicInteger()));

    result(replay(mixed, parameters -> called(parameters.<List<String>>get("value").getFirst())));

    assertThat(calls).containsExactly("plain");
  }

  @Test
  void shouldFailTheTaskIfAToolDereferencesALostValue() {
    String id =
        replay(new AtomicInteger(), parameters -> parameters.<AtomicInteger>get("value").set(1));

    assertThat(ended(id).getFailuresList().toString()).contains("[value] cannot be restored");
  }
}
