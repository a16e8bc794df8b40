package io.caxton.client.langchain4j;

import com.google.protobuf.ByteString;
import dev.langchain4j.exception.ToolArgumentsException;
import dev.langchain4j.exception.ToolErrorVisibleToLlm;
import dev.langchain4j.exception.ToolExecutionException;
import dev.langchain4j.internal.CurrentInvocation;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.effect.AdapterCall;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.failure.Classifier;
import io.caxton.client.agent.failure.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * One call of a model or tool. The attempt that makes the call gets the original result or
 * exception, and later attempts get a decoded copy.
 */
abstract class RecordedCall<T> implements AdapterCall {
  static final ThreadLocal<EffectCall.Try> CURRENT = new ThreadLocal<>();

  private final UUID invocation = CurrentInvocation.invocationId();
  private final Map<ByteString, T> returned = new ConcurrentHashMap<>();
  private final Map<ByteString, RuntimeException> threw = new ConcurrentHashMap<>();
  private volatile Supplier<T> work;

  RecordedCall(Supplier<T> work) {
    this.work = work;
  }

  abstract String encode(T result, EffectCall.Try effect);

  abstract T decode(String stored);

  String encodeException(Exception thrown) {
    return ExceptionCodec.encode(thrown, List.of());
  }

  RuntimeException decodeException(String stored) {
    return ExceptionCodec.decode(stored);
  }

  final T perform(Run run, String key, EffectPolicy policy) {
    ByteString stored = run.effect(key, policy, this);
    T original = returned.remove(stored);
    // The run keeps this object until the handler ends, and a request holds the whole chat.
    work = null;
    return original != null ? original : decode(stored.toStringUtf8());
  }

  @Override
  public final ByteString call(EffectCall.Try effect) {
    EffectCall.Try enclosing = CURRENT.get();
    CURRENT.set(effect);
    T result;
    try {
      // A policy with a timeout makes the call on another thread.
      result = CurrentInvocation.callWithId(invocation, work);
    } finally {
      CURRENT.set(enclosing);
    }
    ByteString stored = ByteString.copyFromUtf8(encode(result, effect));
    returned.put(stored, result);
    return stored;
  }

  @Override
  public final ByteString encodeFailure(Exception thrown) {
    ByteString stored = ByteString.copyFromUtf8(encodeException(thrown));
    if (thrown instanceof RuntimeException original) {
      threw.put(stored, original);
    }
    return stored;
  }

  @Override
  public final Optional<RuntimeException> decodeFailure(ByteString stored) {
    return stored.isEmpty()
        ? Optional.empty()
        : Optional.of(
            threw.computeIfAbsent(stored, bytes -> decodeException(bytes.toStringUtf8())));
  }

  @Override
  public final boolean neverStarted(Exception thrown) {
    return thrown instanceof ToolArgumentsException;
  }

  @Override
  public boolean isRejection(Exception thrown) {
    return neverStarted(thrown)
        || thrown instanceof ToolErrorVisibleToLlm
        || thrown.getCause() instanceof ToolErrorVisibleToLlm
        // LangChain4j wraps a tool's FinalFailure, which hides it from the engine.
        || (thrown instanceof ToolExecutionException
            && Classifier.classify(thrown.getCause()).kind() == Kind.FINAL);
  }

  @Override
  public final boolean reactsToFailure(ByteString laterResult) {
    return ResponseCodec.isResponse(laterResult.toStringUtf8());
  }

  @Override
  public boolean resultCaused(List<Throwable> failure) {
    return false;
  }

  /** Ends the run even if a framework or the handler catches the returned exception. */
  static RuntimeException reject(Run run, String problem) {
    FinalFailure failure = new FinalFailure(problem);
    return run instanceof LiveRun live ? live.fail(failure) : failure;
  }

  static RuntimeException original(EffectFailed failed) {
    return failed.getCause() instanceof RuntimeException cause ? cause : failed;
  }

  static <T> CompletableFuture<T> completed(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, Runnable::run);
  }

  static <T> T await(CompletableFuture<T> future) {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new CompletionException(e.getCause());
    } catch (InterruptedException e) {
      future.cancel(true);
      Thread.currentThread().interrupt();
      throw new CompletionException(e);
    }
  }
}
