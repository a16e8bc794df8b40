package io.caxton.client.durable;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.state.AgentEvent;
import io.caxton.client.agent.state.RunMessageHandler;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import io.caxton.client.agent.state.StepTaskHandler;
import io.caxton.client.codec.Codec;
import io.caxton.client.codec.TypeRef;
import io.caxton.v1.Message;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The state and events of a {@link io.caxton.client.agent.StatefulAgent} as Java types, stored as
 * canonical JSON by default. It also adapts typed handlers for the agent's builder. Immutable.
 *
 * @param <S> the state
 * @param <E> the events, usually a sealed interface
 */
public final class TypedState<S, E> implements StateType<S> {
  /** Returns a task's result. It must change the state only through events. */
  @FunctionalInterface
  public interface OnTask<S, E, I, O> {
    O handle(S state, I input, TypedStep.ForTask<E> step) throws Exception;
  }

  /** Handles a message. It must change the state only through events. */
  @FunctionalInterface
  public interface OnMessage<S, E, I> {
    void handle(S state, I body, TypedStep.ForMessage<E> step) throws Exception;
  }

  private record Definition<S, E>(
      String schemaId, Type state, Type event, S initial, BiFunction<S, E, S> apply) {}

  private final Definition<S, E> definition;
  private final Codec codec;
  private final Map<String, BiFunction<Codec, byte[], S>> migrations;

  private TypedState(
      Definition<S, E> definition,
      Codec codec,
      Map<String, BiFunction<Codec, byte[], S>> migrations) {
    this.definition = definition;
    this.codec = codec;
    this.migrations = migrations;
  }

  /**
   * Defines a state that starts as a copy of {@code initial}.
   *
   * @param schemaId names the state's format; see {@link #migratingFrom}
   * @param apply returns the state after an event, and must be deterministic
   */
  public static <S, E> TypedState<S, E> of(
      String schemaId, Class<S> state, Class<E> event, S initial, BiFunction<S, E, S> apply) {
    return of(schemaId, TypeRef.of(state), TypeRef.of(event), initial, apply);
  }

  public static <S, E> TypedState<S, E> of(
      String schemaId, TypeRef<S> state, TypeRef<E> event, S initial, BiFunction<S, E, S> apply) {
    return new TypedState<>(
        new Definition<>(schemaId, state.type(), event.type(), initial, apply),
        Codec.json(),
        Map.of());
  }

  /** Sets the encoding of the state, events and messages. */
  public TypedState<S, E> codec(Codec other) {
    return new TypedState<>(definition, Objects.requireNonNull(other), migrations);
  }

  /**
   * Also reads checkpoints of another schema. Digests of different schemas cannot be compared, so
   * the resulting type skips the DIGEST_MISMATCH check.
   */
  public <T> TypedState<S, E> migratingFrom(String schemaId, Class<T> old, Function<T, S> convert) {
    return migratingFrom(schemaId, TypeRef.of(old), convert);
  }

  public <T> TypedState<S, E> migratingFrom(
      String schemaId, TypeRef<T> old, Function<T, S> convert) {
    if (readableSchemaIds().contains(schemaId)) {
      throw new IllegalArgumentException(
          "the schema id '" + schemaId + "' is already in use. Give each format its own id");
    }
    Map<String, BiFunction<Codec, byte[], S>> extended = new LinkedHashMap<>(migrations);
    extended.put(schemaId, (current, bytes) -> convert.apply(current.decode(bytes, old.type())));
    return new TypedState<>(definition, codec, extended);
  }

  /**
   * Adapts a handler for the builder's {@code onTask}. The agent must serve the queue with the
   * workflow's name.
   */
  public <I, O> StepTaskHandler<S> taskHandler(
      Workflow<I, O> workflow, OnTask<S, E, I, O> handler) {
    return (state, task) -> {
      Step step = new Step();
      return step.result(
          workflow
              .taskHandler(
                  (run, input) ->
                      handler.handle(
                          state,
                          input,
                          new TypedStep.ForTask<>(step, codec, definition.event, run)))
              .handle(task));
    };
  }

  /**
   * Adapts a handler for the builder's {@code onMessage}. A body that cannot be decoded is answered
   * with a FAILURE if the sender expects a reply, and is otherwise retried and dead-lettered.
   */
  public <I> RunMessageHandler<S> messageHandler(Class<I> body, OnMessage<S, E, I> handler) {
    return messageHandler(TypeRef.of(body), handler);
  }

  public <I> RunMessageHandler<S> messageHandler(TypeRef<I> body, OnMessage<S, E, I> handler) {
    return (state, message, run) -> {
      Step step = new Step();
      handler.handle(
          state,
          decodeBody(message, body),
          new TypedStep.ForMessage<>(step, codec, definition.event, message, run));
      return step;
    };
  }

  private <I> I decodeBody(Message message, TypeRef<I> body) {
    try {
      return Payloads.decodeInput(codec, message.getBody(), body.type(), false, "the message");
    } catch (FinalFailure invalid) {
      // A FinalFailure would drop the message silently if its sender expects no reply.
      throw message.getReplyWith().isEmpty() || message.getFromAgent().isEmpty()
          ? new IllegalArgumentException(invalid.getMessage(), invalid)
          : invalid;
    }
  }

  @Override
  public S initial() {
    return decode(schemaId(), encode(definition.initial));
  }

  @Override
  public S apply(S state, AgentEvent event) {
    return definition.apply.apply(
        state, codec.decodeRecorded(event.body().toByteArray(), definition.event));
  }

  @Override
  public ByteString encode(S state) {
    byte[] bytes = codec.encode(state, definition.state);
    // Events are trimmed after a checkpoint, so one that cannot be read back would lose the state.
    codec.decode(bytes, definition.state);
    return ByteString.copyFrom(bytes);
  }

  @Override
  public S decode(String schemaId, ByteString bytes) {
    return migrations.containsKey(schemaId)
        ? migrations.get(schemaId).apply(codec, bytes.toByteArray())
        : codec.decode(bytes.toByteArray(), definition.state);
  }

  @Override
  public String schemaId() {
    return definition.schemaId;
  }

  @Override
  public List<String> readableSchemaIds() {
    return Stream.concat(Stream.of(schemaId()), migrations.keySet().stream()).toList();
  }

  @Override
  public ByteString digest(S state) {
    return migrations.isEmpty() ? StateType.super.digest(state) : ByteString.EMPTY;
  }
}
