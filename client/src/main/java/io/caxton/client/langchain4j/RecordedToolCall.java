package io.caxton.client.langchain4j;

import com.google.common.base.Throwables;
import com.google.common.collect.MapMaker;
import dev.langchain4j.data.image.Image;
import dev.langchain4j.data.message.ChatMessageDeserializer;
import dev.langchain4j.data.message.ChatMessageSerializer;
import dev.langchain4j.data.message.Content;
import dev.langchain4j.data.message.ImageContent;
import dev.langchain4j.data.message.TextContent;
import dev.langchain4j.data.message.ToolExecutionResultMessage;
import dev.langchain4j.internal.Json;
import dev.langchain4j.invocation.InvocationContext;
import dev.langchain4j.invocation.InvocationParameters;
import dev.langchain4j.service.tool.DefaultToolExecutor;
import dev.langchain4j.service.tool.ToolExecutionResult;
import dev.langchain4j.service.tool.ToolExecutor;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.Run;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Stores a tool's result. Text is stored as it is, which is also how an operator or a look-up
 * supplies a result. Anything else is stored as JSON after a marker.
 */
final class RecordedToolCall extends RecordedCall<ToolExecutionResult> {
  private static final String MARKER = "caxton-tool-result-1:";

  /** Precedes what could be stored of a parameter that cannot be restored completely. */
  private static final String LOST = "!";

  /** The names that a replay could not restore, by the identity of an invocation's parameters. */
  private static final Map<Object, Set<String>> MISSING = new MapMaker().weakKeys().makeMap();

  private static final String ADVICE =
      "cannot be restored in a replay. Use a string, number, enum, or a record or collection of"
          + " these";

  private record Stored(String message, Map<String, String> parameters, List<String> removed) {}

  private final Optional<Type> returnType;
  private final Map<String, Object> parameters;
  private final Map<String, Object> parametersBefore;

  RecordedToolCall(
      Run run, ToolExecutor tool, InvocationContext context, Supplier<ToolExecutionResult> work) {
    super(() -> rejectingLostData(run, parameters(context), work));
    returnType =
        tool instanceof DefaultToolExecutor method
            ? Optional.of(valueType(method.originalMethod()))
            : Optional.empty();
    parameters = parameters(context);
    parametersBefore = new HashMap<>(parameters);
  }

  private static Map<String, Object> parameters(InvocationContext context) {
    return Optional.ofNullable(context)
        .map(InvocationContext::invocationParameters)
        .map(InvocationParameters::asMap)
        .orElseGet(HashMap::new);
  }

  /**
   * The model must not be told of an error that only a replay has. The tool runs first, because it
   * may not need the lost value or may rebuild it.
   */
  private static ToolExecutionResult rejectingLostData(
      Run run, Map<String, Object> parameters, Supplier<ToolExecutionResult> work) {
    try {
      return work.get();
    } catch (RuntimeException thrown) {
      Set<String> missing = MISSING.getOrDefault(parameters, Set.of());
      if (!missing.isEmpty()
          && Throwables.getRootCause(thrown) instanceof NullPointerException cause) {
        throw reject(
            run,
            "a tool threw " + cause + ", and the invocation parameters " + missing + " " + ADVICE);
      }
      throw thrown;
    }
  }

  private Set<String> missing() {
    return MISSING.computeIfAbsent(parameters, unseen -> ConcurrentHashMap.newKeySet());
  }

  private static Type valueType(Method method) {
    return CompletionStage.class.isAssignableFrom(method.getReturnType())
            && method.getGenericReturnType() instanceof ParameterizedType future
        ? future.getActualTypeArguments()[0]
        : method.getGenericReturnType();
  }

  @Override
  String encode(ToolExecutionResult result, EffectCall.Try effect) {
    Map<String, String> changed = new TreeMap<>();
    parameters.forEach(
        (name, value) -> {
          if (!value.equals(parametersBefore.get(name))) {
            missing().remove(name);
            changed.put(
                name,
                PlainValues.encodeWhole(value).orElseGet(() -> LOST + PlainValues.encode(value)));
          }
        });
    List<String> removed =
        parametersBefore.keySet().stream().filter(name -> !parameters.containsKey(name)).toList();
    List<Content> contents = result.resultContents();
    boolean onlyContents =
        changed.isEmpty()
            && removed.isEmpty()
            && !result.isError()
            && result.attributes().isEmpty();
    if (onlyContents
        && contents.size() == 1
        && contents.getFirst() instanceof TextContent text
        && !text.text().startsWith(MARKER)) {
      return text.text();
    }
    ToolExecutionResultMessage message =
        ToolExecutionResultMessage.builder()
            .contents(contents)
            .isError(result.isError())
            .attributes(result.attributes())
            .build();
    return MARKER
        + Json.toJson(new Stored(ChatMessageSerializer.messageToJson(message), changed, removed));
  }

  @Override
  ToolExecutionResult decode(String text) {
    if (!text.startsWith(MARKER)) {
      return result(List.of(TextContent.from(text))).build();
    }
    Stored stored = Json.fromJson(text.substring(MARKER.length()), Stored.class);
    stored.removed().forEach(parameters::remove);
    stored.parameters().forEach(this::restore);
    ToolExecutionResultMessage message =
        (ToolExecutionResultMessage) ChatMessageDeserializer.messageFromJson(stored.message());
    return result(message.contents())
        .isError(Boolean.TRUE.equals(message.isError()))
        .attributes(message.attributes())
        .build();
  }

  private void restore(String name, String value) {
    Optional<Object> decoded = PlainValues.decode(value.replace(LOST, ""));
    decoded.ifPresentOrElse(copy -> parameters.put(name, copy), () -> parameters.remove(name));
    missing().remove(name);
    if (decoded.isEmpty() || value.startsWith(LOST)) {
      missing().add(name);
      System.getLogger(RecordedTools.class.getName())
          .log(System.Logger.Level.WARNING, "Invocation parameter '" + name + "' " + ADVICE);
    }
  }

  private ToolExecutionResult.Builder result(List<Content> contents) {
    return ToolExecutionResult.builder()
        .resultContents(contents)
        .result(returnType.map(type -> returnValue(type, contents)).orElse(null));
  }

  /** Rebuilds the object that the method returned. Returns null if JSON cannot restore it. */
  private static Object returnValue(Type type, List<Content> contents) {
    Content first = contents.getFirst();
    if (type.equals(Image.class) && first instanceof ImageContent image) {
      return image.image();
    }
    if (isContent(type)) {
      return first;
    }
    if (type.equals(Content[].class)) {
      return contents.toArray(Content[]::new);
    }
    if (!(first instanceof TextContent text)
        || (type instanceof ParameterizedType list
            && isContent(list.getActualTypeArguments()[0]))) {
      return contents;
    }
    try {
      return type.equals(String.class) ? text.text() : Json.fromJson(text.text(), type);
    } catch (RuntimeException voidOrUnreadable) {
      return null;
    }
  }

  private static boolean isContent(Type type) {
    return type instanceof Class<?> raw && Content.class.isAssignableFrom(raw);
  }
}
