package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ChatMessageDeserializer;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Histories that older clients write and read. */
class LangChain4jCompatibilityTest extends LangChain4jTestBase {
  /** Release 1a072859 stores the bare message, a tool's text, and a failure without details. */
  @Test
  void shouldShareRunsWithTheReleasedAdapter() {
    LangChain4jProgram program = new LangChain4jProgram();
    agent(
        "q",
        task -> {
          Run run = task.recorded();
          if (task.attempt() == 1) {
            run.effect(
                "model/1",
                effect ->
                    bytes(
                        """
                        {"toolExecutionRequests":[{"id":"a","name":"pay","arguments":"{\\"n\\":1}"},
                        {"id":"b","name":"broken","arguments":"{}"}],"attributes":{},"type":"AI"}\
                        """));
            run.effect("tool/pay/1", effect -> bytes("paid earlier"));
            run.effectAsync(
                "tool/broken/1",
                EffectPolicy.REPEAT,
                effect -> {
                  throw new IOException("failed earlier");
                });
          } else if (task.attempt() == 2) {
            count(program.recorded(run));
          } else {
            return run.effect("model/2", effect -> bytes("not recorded"));
          }
          throw new IOException("replay");
        });

    assertThat(ChatMessageDeserializer.messageFromJson(result(submit(retried("q", 3)))))
        .isEqualTo(AiMessage.from("7"));
    assertThat(program.log).singleElement().asString().contains("paid earlier", "failed earlier");
  }
}
