package io.caxton.client.langchain4j;

import com.google.common.base.Strings;
import com.google.common.collect.MapMaker;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.exception.UnsupportedFeatureException;
import dev.langchain4j.model.ModelProvider;
import dev.langchain4j.model.chat.Capability;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.ChatRequestOptions;
import dev.langchain4j.model.chat.StreamingChatModel;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.request.ChatRequestParameters;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.chat.response.CompleteToolCall;
import dev.langchain4j.model.chat.response.PartialResponse;
import dev.langchain4j.model.chat.response.PartialResponseContext;
import dev.langchain4j.model.chat.response.PartialThinking;
import dev.langchain4j.model.chat.response.PartialThinkingContext;
import dev.langchain4j.model.chat.response.StreamingChatResponseHandler;
import dev.langchain4j.model.chat.response.StreamingHandle;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import java.io.EOFException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The streaming counterpart of {@link RecordedModel}. A call blocks until its response is recorded,
 * and then passes the text to the handler in one piece. The handler therefore sees the same events
 * in a replay, and nothing of a try that failed. For live text, use {@link #saying}.
 */
public final class RecordedStreamingModel implements StreamingChatModel {
  private static final StreamingHandle FINISHED =
      new StreamingHandle() {
        @Override
        public void cancel() {
          throw new UnsupportedFeatureException(
              "a recorded response is already complete. Cancel the task instead");
        }

        @Override
        public boolean isCancelled() {
          return false;
        }
      };

  /** The models that have sent a finish reason. Some providers never do. */
  private static final Map<StreamingChatModel, Boolean> FINISHING =
      new MapMaker().weakKeys().makeMap();

  private final Run run;
  private final StreamingChatModel model;
  private final RecordedModel recorded;
  private volatile Consumer<String> onText = text -> {};
  private volatile boolean requiresFinishReason;

  /**
   * @param name distinguishes it from the run's other models
   */
  public RecordedStreamingModel(
      Run run, String name, StreamingChatModel model, EffectPolicy policy) {
    if (policy.says()) {
      throw new IllegalArgumentException(
          "this policy would stream the stored JSON. Call saying() on the model instead");
    }
    this.run = run;
    this.model = model;
    // Only respond() is used, which is given the call to make.
    recorded = new RecordedModel(run, name, new ChatModel() {}, policy).throwOriginalExceptions();
  }

  /** Writes the model's text to the run's output as it arrives. Returns this model. */
  public RecordedStreamingModel saying() {
    onText = run::say;
    return this;
  }

  /**
   * Retries every stream that ends without a finish reason. By default, that happens only after the
   * model object has sent one. Returns this model.
   */
  public RecordedStreamingModel requiringFinishReason() {
    requiresFinishReason = true;
    return this;
  }

  /** See {@link RecordedModel#discardLastResponse}. */
  public void discardLastResponse() {
    recorded.discardLastResponse();
  }

  @Override
  public void doChat(ChatRequest request, StreamingChatResponseHandler handler) {
    chat(request, ChatRequestOptions.EMPTY, handler);
  }

  @Override
  public void chat(
      ChatRequest request, ChatRequestOptions options, StreamingChatResponseHandler handler) {
    try {
      deliver(recorded.respond(request, () -> read(request, options)), handler);
    } catch (RuntimeException failure) {
      handler.onError(failure);
    }
  }

  private ChatResponse read(ChatRequest request, ChatRequestOptions options) {
    StreamReader reader = new StreamReader();
    if (options == null || options.equals(ChatRequestOptions.EMPTY)) {
      model.chat(request, reader);
    } else {
      model.chat(request, options, reader);
    }
    ChatResponse response = reader.read(onText);
    if (response.finishReason() != null) {
      FINISHING.put(model, true);
    } else if (requiresFinishReason
        || (response.id() != null
            && response.tokenUsage() == null
            && FINISHING.containsKey(model))) {
      throw new UncheckedIOException(
          new EOFException("the model's stream ended without a finish reason"));
    }
    return response;
  }

  private static void deliver(ChatResponse response, StreamingChatResponseHandler handler) {
    AiMessage message = response.aiMessage();
    if (!Strings.isNullOrEmpty(message.thinking())) {
      handler.onPartialThinking(
          new PartialThinking(message.thinking()), new PartialThinkingContext(FINISHED));
    }
    if (!Strings.isNullOrEmpty(message.text())) {
      handler.onPartialResponse(
          new PartialResponse(message.text()), new PartialResponseContext(FINISHED));
    }
    for (int i = 0; i < message.toolExecutionRequests().size(); i++) {
      handler.onCompleteToolCall(new CompleteToolCall(i, message.toolExecutionRequests().get(i)));
    }
    handler.onCompleteResponse(response);
  }

  @Override
  public ModelProvider provider() {
    return model.provider();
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
