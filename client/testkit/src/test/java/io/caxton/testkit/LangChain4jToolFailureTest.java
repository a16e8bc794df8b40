package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.service.AiServices;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.Run;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedTools;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.Question;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the model is told when a tool's outcome is unknown or cannot be stored. */
class LangChain4jToolFailureTest extends LangChain4jTestBase {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRepeatAPaymentThatTimedOutWithItsKey(boolean strict) {
    LangChain4jProgram program = new LangChain4jProgram("custom");
    agent(
        "q",
        task -> {
          program.custom =
              () ->
                  task.recorded()
                      .textEffect(
                          "pay",
                          EffectPolicy.REPEAT,
                          effect -> {
                            if (calls.add(effect.idempotencyKey()) && calls.size() == 1) {
                              throw new SocketTimeoutException();
                            }
                            return "paid";
                          });
          AiServices<LangChain4jProgram.Assistant> service = program.recorded(task.recorded());
          return count(strict ? LangChain4jProgram.strict(service) : service);
        });

    assertThat(result(submit(retried("q", 2)))).isEqualTo("7");
    assertThat(calls).containsExactly(calls.getFirst(), calls.getFirst());
    assertThat(program.log.getLast()).contains("paid").doesNotContain("unknown");
  }

  @Test
  void shouldTellTheModelTheNoteOfAHeldTool() {
    LangChain4jProgram program = new LangChain4jProgram("custom");
    program.custom =
        () -> {
          called(RecordedTools.idempotencyKey());
          throw new UncheckedIOException(new SocketTimeoutException());
        };
    agent(
        "q",
        task -> {
          Run run = task.recorded();
          return count(
              AiServices.builder(LangChain4jProgram.Assistant.class)
                  .chatModel(new RecordedModel(run, "model", program, EffectPolicy.REPEAT))
                  .tools(RecordedTools.list(run, EffectPolicy.holdFor("support"), program.tools)));
        });
    String id = submit(task("q", ""));
    Question held = openQuestion();

    client
        .questions()
        .answer(
            AnswerQuestionRequest.newBuilder()
                .setQuestionId(held.getId())
                .setAnswer("done")
                .setNote("receipt 12")
                .build())
        .join();

    assertThat(result(id)).isEqualTo("7");
    assertThat(calls).singleElement().asString().isSubstringOf(held.getAsked().getText());
    assertThat(program.log.getLast()).contains("receipt 12");
  }

  @Test
  void shouldLetAFinalFailureSettleAToolThatTimedOut() {
    LangChain4jProgram program = new LangChain4jProgram("custom");
    program.custom =
        () -> {
          called("try");
          throw calls.size() == 1
              ? new UncheckedIOException(new SocketTimeoutException())
              : new FinalFailure("card declined");
        };
    agent("q", task -> count(program.recorded(task.recorded())));

    assertThat(result(submit(retried("q", 2)))).isEqualTo("7");
    assertThat(program.log.getLast()).contains("card declined");
  }

  @Test
  void shouldNotTellTheModelThatAToolFailedWhenItsResultIsTooLarge() {
    LangChain4jProgram program = new LangChain4jProgram("custom", "custom");
    program.custom = () -> called("x").toStringUtf8().repeat((1 << 20) + 1);
    agent("q", task -> count(program.recorded(task.recorded())));

    assertThat(ended(submit(task("q", ""))).getFailuresList().toString()).contains("needs a store");
    assertThat(calls).hasSize(1);
  }
}
