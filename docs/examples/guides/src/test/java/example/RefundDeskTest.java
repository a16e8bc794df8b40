package example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.memory.chat.MessageWindowChatMemory;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.StreamingChatModel;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.chat.response.StreamingChatResponseHandler;
import dev.langchain4j.service.AiServices;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.state.Step;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.StepMemory;
import io.caxton.client.run.Budgets;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RefundDeskTest extends ExampleTestBase {
  @Test
  void shouldAskTheModelAndPayOnceThoughItWaitsTwiceAndIsReplaced() throws IOException {
    ScriptedModel model = closing(new ScriptedModel());
    RefundDesk.Bank bank = (key, order, cents) -> called("paid " + cents).toStringUtf8();
    client.budgets().put(Budgets.charge("desk", "tokens", 10_000), Duration.ZERO).join();
    Worker first = closing(RefundDesk.start(client, model.client(), bank));
    String id = RefundDesk.COMPLAINT.submit(client, "Order 17 never came.").id();
    awaitRemark(id, "Refund order 17?");
    first.close();
    caxton.advance(Duration.ofDays(2));

    client.questions().answer(openQuestion().getId(), "Yes", "support").join();
    closing(RefundDesk.start(client, model.client(), bank));

    assertThat(result(id)).isEqualTo("\"read 5\"");
    assertThat(calls).containsExactly("paid 950");
    assertThat(model.requests)
        .hasSize(3)
        .last()
        .asString()
        .contains("lost in the post", "paid 950");
    assertThat(budget().getSpent()).isEqualTo(300);
    assertThat(ended(id).getAttemptsCharged()).isZero();
  }

  @Test
  void shouldStreamAnAnswerAfterAnApproval() throws Exception {
    ChatModel scripted = closing(new ScriptedModel()).client();
    StreamingChatModel model =
        new StreamingChatModel() {
          @Override
          public void doChat(ChatRequest request, StreamingChatResponseHandler handler) {
            ChatResponse response = scripted.chat(request);
            Optional.ofNullable(response.aiMessage().text()).ifPresent(handler::onPartialResponse);
            handler.onCompleteResponse(response);
          }
        };
    RefundDesk.Bank bank = (key, order, cents) -> called("paid " + cents).toStringUtf8();
    closing(
        Worker.builder(client)
            .handle(RefundDesk.COMPLAINT, (run, text) -> RefundDesk.stream(run, text, model, bank))
            .handle(RefundDesk.RESEARCH, (run, order) -> "lost")
            .start());
    RunHandle<String> run = RefundDesk.COMPLAINT.submit(client, "Order 17 never came.");
    run.awaitQuestion("tool/refund/1/approval", Duration.ofSeconds(60)).answer("yes");
    assertThat(run.result()).isEqualTo("read 5");
    assertThat(calls).containsExactly("paid 950");
  }

  @Test
  void shouldRememberAChatInTheNextInstance() throws IOException {
    ChatModel model = closing(new ScriptedModel()).client();
    for (String expected : List.of("read 1", "read 3", "read 5")) {
      try (StatefulAgent<?> talker =
          StatefulAgent.builder(client, StepMemory.CHATS)
              .id("talker")
              .queues("talker")
              .checkpointOnClose(expected.endsWith("3"))
              .onTask((chats, task) -> talk(new StepMemory(chats), task, model))
              .start()) {
        assertThat(result(submit(task(talker.id(), "hello")))).isEqualTo(expected);
      }
    }
  }

  private static Step talk(StepMemory memory, TaskContext task, ChatModel model) {
    String answer =
        AiServices.builder(RefundDesk.Clerk.class)
            .chatModel(new RecordedModel(task.recorded(), "model", model, EffectPolicy.REPEAT))
            .chatMemory(
                MessageWindowChatMemory.builder().maxMessages(20).chatMemoryStore(memory).build())
            .build()
            .answer(task.payload().toStringUtf8());
    return memory.step().result(answer);
  }
}
