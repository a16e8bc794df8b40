package io.caxton.client.langchain4j;

import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ChatMessageDeserializer;
import dev.langchain4j.data.message.ChatMessageSerializer;
import dev.langchain4j.model.chat.Capability;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.request.ChatRequestParameters;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.output.TokenUsage;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import java.util.Optional;
import java.util.Set;

/**
 * A model whose calls are effects of one run, named by their order: use it from one thread. Charges
 * in the unit "tokens" are settled by what the model says that it used.
 */
public final class RecordedModel implements ChatModel {
  private final Run run;
  private final String name;
  private final ChatModel model;
  private final EffectPolicy policy;
  private int calls;

  /**
   * @param name tells it from other models of the run
   */
  public RecordedModel(Run run, String name, ChatModel model, EffectPolicy policy) {
    this.run = run;
    this.name = name;
    this.model = model;
    this.policy = policy;
  }

  /** Of the answer only the message is kept. */
  @Override
  public ChatResponse doChat(ChatRequest request) {
    calls++;
    String json = run.textEffect(name + '/' + calls, policy, effect -> ask(request, effect));
    return ChatResponse.builder()
        .aiMessage((AiMessage) ChatMessageDeserializer.messageFromJson(json))
        .build();
  }

  private String ask(ChatRequest request, EffectCall.Try effect) {
    ChatResponse response = model.chat(request);
    Optional.ofNullable(response.tokenUsage())
        .map(TokenUsage::totalTokenCount)
        .ifPresent(
            tokens ->
                policy.charges().stream()
                    .filter(charge -> charge.getUnit().equals("tokens"))
                    .forEach(charge -> effect.spent(charge.toBuilder().setAmount(tokens).build())));
    return ChatMessageSerializer.messageToJson(response.aiMessage());
  }

  @Override
  public ChatRequestParameters defaultRequestParameters() {
    return model.defaultRequestParameters();
  }

  @Override
  public Set<Capability> supportedCapabilities() {
    return model.supportedCapabilities();
  }
}
