package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.Step;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.StepMemory;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.NewQuestion;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a model's response can be discarded. */
class LangChain4jDiscardTest extends LangChain4jTestBase {
  private List<String> discard(String subject, String key, long fence) {
    return client
        .runs()
        .discard(
            DiscardEffectRequest.newBuilder()
                .setSubject(subject)
                .setKey(key)
                .setFence(fence)
                .build())
        .join()
        .getKeysList();
  }

  @Test
  void shouldAskAgainAfterAnUnusableResponseOnRetryAndRedrive() {
    LangChain4jProgram program =
        new LangChain4jProgram("pay:1", "missing", "pay:\"ten\"", "pay:10", "=many");
    agent("q", task -> count(program.recorded(task.recorded())));

    assertThat(result(redrive(submit(retried("q", 3))))).isEqualTo("7");
    assertThat(program.log).containsOnlyOnce("paid 1", "paid 10");
  }

  @Test
  void shouldLetAMessageHandlerDiscardAResponse() {
    LangChain4jProgram program = new LangChain4jProgram("=rude");
    closing(
        StatefulAgent.builder(client, StepMemory.CHATS)
            .id("a")
            .onMessage(
                (none, message, run) -> {
                  RecordedModel model =
                      new RecordedModel(run, "model", program, EffectPolicy.REPEAT);
                  if (called(model.chat("hello")).equals(bytes("rude"))) {
                    model.discardLastResponse();
                    throw new IOException("rude");
                  }
                  return new Step();
                })
            .start());
    client.tasks().cancel(submit(task("nobody", "").setOutcomeTo("a"))).join();

    soon().untilAsserted(() -> assertThat(calls).containsExactly("rude", "7"));
  }

  @Test
  void shouldRedriveAFatalToolFailureAndLetAnOperatorDiscardItsRequest() {
    LangChain4jProgram program = new LangChain4jProgram("pay:1", "broken");
    agent("q", task -> count(LangChain4jProgram.strict(program.recorded(task.recorded()))));
    String first = submit(retried("q", 5));
    String id = redrive(first);
    assertThat(ended(id).getFailuresList()).hasSize(1);
    assertThat(program.log).filteredOn("broken"::equals).hasSize(2);

    assertThatThrownBy(() -> discard(id, "model/1", 0)).hasMessageContaining("may be based on");
    assertThatThrownBy(() -> discard(id, "modle/2", 0)).hasMessageContaining("modle/2");
    assertThatThrownBy(() -> discard(id, "model/2", ended(id).getFence() + 1))
        .hasMessageContaining("not leased");

    assertThat(discard(id, "model/2", 0))
        .containsExactly("model/2", "tool/broken/1")
        .isEqualTo(discard(id, "model/2", 0));

    assertThat(result(redrive(id))).isEqualTo("7");
    assertThatThrownBy(() -> discard(first, "model/2", 0))
        .hasMessageContaining("not a dead letter");
    assertThat(program.log).containsOnlyOnce("paid 1");
  }

  @Test
  void shouldKeepAResultThatWasApprovedOrDelegated() {
    agent("sub", task -> bytes(""));
    agent(
        "q",
        task -> {
          task.recorded().effect("draft", effect -> bytes("text"));
          if (task.payload().isEmpty()) {
            task.recorded().ask("send", NewQuestion.newBuilder().setText("Send?").build());
          } else {
            task.recorded().delegate("send", task("sub", "").build());
          }
          throw new FinalFailure("a later step failed");
        });
    List<String> ids = List.of(submit(task("q", "")), submit(task("q", "delegate")));
    client.questions().answer(openQuestion().getId(), "yes", "").join();

    ids.forEach(
        id ->
            assertThatThrownBy(() -> discard(ended(id).getId(), "draft", 0))
                .hasMessageContaining("/send may be based on"));
  }
}
