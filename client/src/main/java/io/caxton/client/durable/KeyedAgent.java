package io.caxton.client.durable;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.codec.Codec;
import io.caxton.client.codec.JsonCodec;
import io.caxton.client.codec.TypeRef;
import io.caxton.client.store.References;
import io.caxton.v1.Document;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A type of agent that has one instance for each key, such as a user or a conversation. Each
 * instance has its own state and handles one call at a time, on any {@link Worker}. An idle
 * instance is only a document, {@code agents/NAME/KEY}.
 *
 * <p>A key is any text of 1 to 256 bytes in UTF-8. This class is immutable.
 */
public final class KeyedAgent<S> {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,128}");

  private final String name;
  private final Type stateType;
  private final Codec codec;
  private final ByteString initial;

  private KeyedAgent(String name, Type stateType, S initial, Codec codec) {
    this.name = requireName("keyed agent", name);
    this.stateType = stateType;
    this.codec = codec;
    this.initial = encode(Objects.requireNonNull(initial, "initial"), References.NONE);
  }

  /**
   * Defines an agent whose calls are tasks in the queue {@code name}. Each key starts with its own
   * copy of {@code initial}.
   */
  public static <S> KeyedAgent<S> of(String name, Class<S> state, S initial) {
    return of(name, TypeRef.of(state), initial);
  }

  public static <S> KeyedAgent<S> of(String name, TypeRef<S> state, S initial) {
    return of(name, state, initial, Codec.json());
  }

  /** Defines an agent with another codec for its state and its methods. */
  public static <S> KeyedAgent<S> of(String name, TypeRef<S> state, S initial, Codec codec) {
    return new KeyedAgent<>(name, state.type(), initial, codec);
  }

  public String name() {
    return name;
  }

  /** Defines a method. Use {@code Void.class} for no input or no result. */
  public <I, O> KeyedMethod<S, I, O> method(String method, Class<I> input, Class<O> output) {
    return method(method, TypeRef.of(input), TypeRef.of(output));
  }

  public <I, O> KeyedMethod<S, I, O> method(String method, TypeRef<I> input, TypeRef<O> output) {
    return new KeyedMethod<>(
        this,
        requireName("method", method),
        Workflow.of(name, input, output).codec(codec).label(KeyedMethod.LABEL, method));
  }

  /**
   * Reads the last committed state, without a worker and without waiting for calls. Returns empty
   * if the key has stored none.
   */
  public Optional<S> state(CaxtonClient client, String key) {
    return CaxtonException.join(client.documents().get(documentKey(key))).map(this::decode);
  }

  /** Streams all stored states in key order, reading one page at a time. */
  public Stream<Map.Entry<String, S>> states(CaxtonClient client) {
    String prefix = documentPrefix();
    return client
        .documents()
        .scan(prefix)
        .map(document -> Map.entry(document.getKey().substring(prefix.length()), decode(document)));
  }

  /**
   * Deletes the state immediately, and returns whether it existed. An unfinished call starts again
   * from the initial state, with its recorded steps. To delete in order with other calls, use
   * {@link KeyedState#clear}.
   */
  public boolean deleteState(CaxtonClient client, String key) {
    return CaxtonException.join(client.documents().delete(documentKey(key)));
  }

  String documentKey(String key) {
    return documentPrefix() + new AgentKey(key).text();
  }

  S initial() {
    return codec.decode(initial.toByteArray(), stateType);
  }

  /** Rejects unknown fields, because writing the state back would drop them. */
  S decode(Document document) {
    try {
      return Objects.requireNonNull(
          codec.decode(document.getValue().toByteArray(), stateType), "it is null");
    } catch (RuntimeException e) {
      // This failure is retried, because a worker with newer code may be able to read the state.
      throw new IllegalStateException(
          "the state in document '" + document.getKey() + "' cannot be decoded: " + e.getMessage(),
          e);
    }
  }

  ByteString encode(S state, References references) {
    String what = "the state of keyed agent '" + name + "'";
    ByteString bytes = Payloads.encode(codec, state, stateType, references, what);
    // A state that cannot be read back would fail every later call.
    Payloads.decodeInput(codec, bytes, stateType, false, what);
    return bytes;
  }

  /** Encodes a state only to compare it, without reading it back. */
  ByteString snapshot(S state) {
    return ByteString.copyFrom(codec.encode(state, codec instanceof JsonCodec ? null : stateType));
  }

  boolean isInitial(ByteString state) {
    return initial.equals(state);
  }

  private String documentPrefix() {
    return "agents/" + name + "/";
  }

  private static String requireName(String kind, String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "the %s name is '%s', but must have 1 to 128 characters of [A-Za-z0-9._-]"
              .formatted(kind, name));
    }
    return name;
  }
}
