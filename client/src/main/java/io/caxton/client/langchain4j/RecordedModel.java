package io.caxton.client.langchain4j;

import com.google.common.hash.Hashing;
import dev.langchain4j.exception.InvalidRequestException;
import dev.langchain4j.exception.ToolArgumentsException;
import dev.langchain4j.guardrail.OutputGuardrailException;
import dev.langchain4j.internal.CurrentInvocation;
import dev.langchain4j.model.ModelProvider;
import dev.langchain4j.model.chat.Capability;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.ChatRequestOptions;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.request.ChatRequestParameters;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.service.output.OutputParsingException;
import io.caxton.client.agent.CallFailures;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.effect.LiveRun;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * A model whose calls are effects of one run, named by their order: use it from one thread. Charges
 * in the unit "tokens" are settled by what the model says that it used. Calls also count toward the
 * run's spending caps on tokens.
 *
 * <p>If the handler fails because the last response names an unknown tool, has invalid arguments,
 * cannot be parsed or violates an output guardrail, that response is discarded. The next attempt or
 * a redrive then asks the model again.
 */
public final class RecordedModel implements ChatModel {
  private final Run run;
  private final String name;
  private final ChatModel model;
  private final EffectPolicy policy;
  private final CallNumbers numbers;
  private final Map<Object, SwapGuard> guards = new ConcurrentHashMap<>();
  private volatile boolean originalExceptions;
  private volatile ModelCall last;

  /**
   * @param name tells it from other models of the run
   */
  public RecordedModel(Run run, String name, ChatModel model, EffectPolicy policy) {
    this.run = run;
    this.name = name;
    this.model = model;
    this.policy = TokenCharges.withEstimates(run, policy);
    numbers = new CallNumbers(run);
  }

  /**
   * Makes a call that has used up its tries throw the model's own exception. By default that
   * exception is the cause of an {@link EffectFailed}. Returns this model.
   */
  public RecordedModel throwOriginalExceptions() {
    originalExceptions = true;
    return this;
  }

  /**
   * Marks the last response as unusable. If the handler then throws without having acted on the
   * response, the next attempt or a redrive asks the model again.
   */
  public void discardLastResponse() {
    if (last == null) {
      throw new IllegalStateException("model '" + name + "' has not responded in this attempt");
    }
    last.unusable = true;
  }

  // Replaces the default method, which would notify listeners a second time.
  @Override
  public ChatResponse chat(ChatRequest request, ChatRequestOptions options) {
    return options == null || options.equals(ChatRequestOptions.EMPTY)
        ? doChat(request)
        : respond(request, () -> model.chat(request, options));
  }

  @Override
  public ChatResponse doChat(ChatRequest request) {
    return respond(request, () -> model.chat(request));
  }

  /** Blocks until the response is recorded, which keeps the order of calls the same in a replay. */
  @Override
  public CompletableFuture<ChatResponse> chatAsync(
      ChatRequest request, ChatRequestOptions options) {
    Supplier<ChatResponse> work =
        () -> respond(request, () -> RecordedCall.await(model.chatAsync(request, options)));
    return RecordedCall.completed(() -> numbers.continuing(request, work));
  }

  ChatResponse respond(ChatRequest request, Supplier<ChatResponse> ask) {
    SwapGuard guard = guards.computeIfAbsent(numbers.scope(), unseen -> new SwapGuard(run, name));
    SwapGuard.Call sent = guard.begin(numbers.next(name), request, numbers.isOnOtherThread());
    ModelCall call = new ModelCall(() -> RetryAfterHttpClient.reporting(ask), guard, sent, request);
    String key = name + '/' + sent.number;
    ChatResponse response;
    try {
      Supplier<ChatResponse> perform = () -> call.perform(run, key, policy);
      response =
          run instanceof LiveRun live
              ? live.outages().answering(CurrentInvocation.invocationId(), key, perform)
              : perform.get();
    } catch (EffectFailed failed) {
      throw originalExceptions ? RecordedCall.original(failed) : failed;
    } finally {
      guard.end(sent);
    }
    response
        .aiMessage()
        .toolExecutionRequests()
        .forEach(tool -> call.unknownTools.add(String.valueOf(tool.name())));
    request.toolSpecifications().forEach(tool -> call.unknownTools.remove(tool.name()));
    last = call;
    return ChatResponse.builder()
        .aiMessage(numbers.ordered(response.aiMessage(), call.origin))
        .metadata(response.metadata())
        .build();
  }

  private final class ModelCall extends RecordedCall<ChatResponse> {
    final Set<String> unknownTools = ConcurrentHashMap.newKeySet();
    final SwapGuard guard;
    final SwapGuard.Call sent;
    final boolean sharedTools;
    volatile boolean unusable;

    /** Stays empty if an older client recorded the response. */
    volatile Optional<CallOrigin> origin = Optional.empty();

    ModelCall(
        Supplier<ChatResponse> ask, SwapGuard guard, SwapGuard.Call sent, ChatRequest request) {
      super(ask);
      this.guard = guard;
      this.sent = sent;
      sharedTools = numbers.hasSharedTools(request);
    }

    @Override
    String encode(ChatResponse response, EffectCall.Try effect) {
      TokenCharges.report(run, policy, response, effect);
      String id = Hashing.sha256().hashUnencodedChars(effect.idempotencyKey()).toString();
      CallOrigin own =
          new CallOrigin(
              id.substring(0, 12),
              sent.request,
              sent.wording,
              sent.twin,
              guard.isShared(),
              sharedTools);
      origin = Optional.of(own);
      return ResponseCodec.encode(response, own);
    }

    @Override
    ChatResponse decode(String stored) {
      origin = ResponseCodec.origin(stored);
      return ResponseCodec.decode(stored);
    }

    /** An invalid request is final even after a crash, because the lost try was invalid too. */
    @Override
    public boolean isRejection(Exception thrown) {
      return thrown instanceof InvalidRequestException
          && !CallFailures.isTransient(thrown)
          && policy.retryIf().filter(test -> test.test(thrown)).isEmpty();
    }

    @Override
    public boolean resultCaused(List<Throwable> failure) {
      return equals(last) && (unusable || failure.stream().anyMatch(this::blamesResponse));
    }

    private boolean blamesResponse(Throwable cause) {
      return cause instanceof ToolArgumentsException
          || cause instanceof OutputParsingException
          || cause instanceof OutputGuardrailException
          || unknownTools.stream().anyMatch(String.valueOf(cause.getMessage())::contains);
    }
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
