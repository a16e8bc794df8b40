package io.caxton.client.langchain4j;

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
import java.io.Serializable;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Stores a tool's result. Text is stored as it is, which is also how an operator or a look-up
 * supplies a result. Anything else is stored as JSON after a marker.
 */
final class RecordedToolCall extends RecordedCall<ToolExecutionResult> {
  private static final String MARKER = "caxton-tool-result-1:";

  /**
   * Stands for data that cannot be restored. For a client, which can be rebuilt, a replay warns.
   */
  private static final String LOST = "!";

  private static final String ADVICE =
      "cannot be restored in a replay. Use a string, number, enum or collection of these";

  private record Stored(String message, Map<String, String> parameters, List<String> removed) {}

  /** Replaces lost data, so that only code that uses it fails. A failed cast shows this name. */
  private record ParameterThatCannotBeRestored(Run run, String problem) {
    @Override
    public String toString() {
      return reject(run, problem).getMessage();
    }
  }

  private final Run run;
  private final Optional<Type> returnType;
  private final Map<String, Object> parameters;
  private final Map<String, Object> parametersBefore;

  RecordedToolCall(
      Run run, ToolExecutor tool, InvocationContext context, Supplier<ToolExecutionResult> work) {
    super(() -> rejectingLostData(run, work));
    this.run = run;
    returnType =
        tool instanceof DefaultToolExecutor method
            ? Optional.of(valueType(method.originalMethod()))
            : Optional.empty();
    parameters =
        Optional.ofNullable(context)
            .map(InvocationContext::invocationParameters)
            .map(InvocationParameters::asMap)
            .orElseGet(HashMap::new);
    parametersBefore = new HashMap<>(parameters);
  }

  /** The model must not be told of an error that only a replay has. */
  private static ToolExecutionResult rejectingLostData(
      Run run, Supplier<ToolExecutionResult> work) {
    try {
      return work.get();
    } catch (RuntimeException thrown) {
      if (Objects.requireNonNullElse(thrown.getCause(), thrown) instanceof ClassCastException cast
          && String.valueOf(cast.getMessage())
              .contains(ParameterThatCannotBeRestored.class.getName())) {
        throw reject(run, "a tool read an invocation parameter that " + ADVICE);
      }
      throw thrown;
    }
  }

  private static boolean isData(Object value) {
    return value instanceof Serializable
        || value instanceof Iterable<?>
        || Stream.of(value.getClass().getMethods())
            .filter(method -> !method.getDeclaringClass().equals(Object.class))
            .anyMatch(method -> method.getName().equals("equals"));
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
            changed.put(
                name, PlainValues.encodeWhole(value).orElseGet(() -> isData(value) ? LOST : ""));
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
    String problem = "invocation parameter '" + name + "' " + ADVICE;
    if (value.equals(LOST)) {
      parameters.put(name, new ParameterThatCannotBeRestored(run, problem));
      return;
    }
    PlainValues.decode(value)
        .ifPresentOrElse(
            decoded -> parameters.put(name, decoded),
            () ->
                System.getLogger(RecordedTools.class.getName())
                    .log(System.Logger.Level.WARNING, problem));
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
