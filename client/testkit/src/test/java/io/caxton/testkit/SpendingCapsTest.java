package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.output.TokenUsage;
import io.caxton.client.agent.Charges;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.durable.Cap;
import io.caxton.client.durable.CapUsage;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.langchain4j.RecordedModel;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Limits that a run shares with its children. */
@Tag("slow")
class SpendingCapsTest extends WorkflowTestBase {
  private volatile TokenUsage usage = new TokenUsage(7, 3);
  private final ChatModel model =
      new ChatModel() {
        @Override
        public ChatResponse doChat(ChatRequest request) {
          return ChatResponse.builder()
              .aiMessage(AiMessage.from(note("a")))
              .tokenUsage(usage)
              .build();
        }
      };

  @Test
  void shouldStopANestedModelAtTheCapAndResumeWithoutRepeats() throws Exception {
    serve(FLOW, (run, input) -> run.call("child", CHILD, input));
    serve(
        CHILD,
        (run, input) ->
            run.effect(
                "tool",
                String.class,
                call -> {
                  ChatModel recorded =
                      new RecordedModel(run.untyped(), "model", model, EffectPolicy.REPEAT);
                  try {
                    return recorded.chat("1") + recorded.chat("2") + recorded.chat("3");
                  } catch (RuntimeException caught) {
                    return "swallowed";
                  }
                }));
    RunHandle<String> handle =
        FLOW.caps(Cap.of("tokens", 1), Cap.of("output_tokens", 99))
            .caps(Cap.of("tokens", 25))
            .submit(client, "");
    assertFailsOnce(handle, "20 of 25 tokens", "caxton run resume");
    assertThat(calls).hasSize(2);

    handle.setCap("tokens", 30);
    handle.resume();

    assertThat(handle.result(PATIENCE)).isEqualTo("aaa");
    assertThat(calls).hasSize(3);
    assertThat(handle.caps()).extracting(CapUsage::spent).containsExactly(9L, 30L);
  }

  @Test
  void shouldReportABudgetsChargeInACappedUnit() throws Exception {
    client.budgets().put(Charges.of("acme", "input_tokens", 1000), Duration.ZERO).join();

    assertThat(inputTokensOfOneCall(EffectPolicy.REPEAT.charging("acme", "input_tokens", 50)))
        .isEqualTo(7);
  }

  @Test
  void shouldSpendTheReservationIfTheUsageIsZero() throws Exception {
    usage = new TokenUsage(0, 0);

    assertThat(inputTokensOfOneCall(EffectPolicy.REPEAT)).isEqualTo(1);
  }

  private long inputTokensOfOneCall(EffectPolicy policy) throws Exception {
    serve(FLOW, (run, input) -> new RecordedModel(run.untyped(), "model", model, policy).chat("1"));
    RunHandle<String> handle = FLOW.caps(Cap.of("input_tokens", 100)).submit(client, "");
    handle.result(PATIENCE);
    return handle.caps().getFirst().spent();
  }

  @Test
  void shouldAskAgainWhenADeclinedRunIsResumed() throws Exception {
    EffectPolicy policy = EffectPolicy.REPEAT.charging(Charges.CAPS_ONLY, "cents", 50);
    serve(
        FLOW,
        (run, input) ->
            run.effect(
                "buy",
                String.class,
                policy,
                call -> {
                  call.spent(Charges.CAPS_ONLY, "cents", 40);
                  return note("bought");
                }));
    RunHandle<String> handle =
        FLOW.caps(Cap.of("cents", 30).approvers("ann").timeout(PATIENCE)).submit(client, "");
    handle.awaitQuestion("cap:cents", PATIENCE).answer("no", "ann");
    assertFailsOnce(handle, "not approved");

    handle.resume();
    handle.awaitQuestion("cap:cents", PATIENCE).answer("yes", "ann");

    assertThat(handle.result(PATIENCE)).isEqualTo("bought");
    assertThat(handle.caps()).extracting(CapUsage::spent).containsExactly(40L);
  }
}
