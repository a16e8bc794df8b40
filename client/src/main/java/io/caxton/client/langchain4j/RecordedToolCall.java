package io.caxton.client.langchain4j;

import dev.langchain4j.data.image.Image;
import dev.langchain4j.data.message.ChatMessageDeserializer;
import dev.langchain4j.data.message.ChatMessageSerializer;
import dev.langchain4j.data.message.Content;
import dev.langchain4j.data.message.ImageContent;
import dev.langchain4j.data.message.TextContent;
import dev.langchain4j.data.message.ToolExecutionResultMessage;
import dev.langchain4j.internal.Json;
import dev.langchain4j.service.tool.DefaultToolExecutor;
import dev.langchain4j.service.tool.ToolExecutionResult;
import dev.langchain4j.service.tool.ToolExecutor;
import io.caxton.client.agent.EffectCall;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Stores a tool's result. Text is stored as it is, which is also how an operator or a look-up
 * supplies a result. Anything else is stored as JSON after a marker.
 */
final class RecordedToolCall extends RecordedCall<ToolExecutionResult> {
  private static final String MARKER = "caxton-tool-result-1:";

  /** Older clients wrote {@code parameters} and {@code removed} instead of {@code changes}. */
  private record Stored(
      String message, Map<String, String> parameters, List<String> removed, List<Change> changes) {}

  private final Optional<Type> returnType;
  private final ParameterChanges parameters;
  private final boolean requested;

  RecordedToolCall(
      ToolExecutor tool,
      ParameterChanges parameters,
      boolean requested,
      Supplier<ToolExecutionResult> work) {
    super(() -> parameters.watching(work));
    returnType =
        tool instanceof DefaultToolExecutor method
            ? Optional.of(valueType(method.originalMethod()))
            : Optional.empty();
    this.parameters = parameters;
    this.requested = requested;
  }

  @Override
  public boolean isPredetermined() {
    return requested;
  }

  @Override
  String encodeException(Exception thrown) {
    return ExceptionCodec.encode(thrown, new ChangeFinder(parameters).find());
  }

  @Override
  RuntimeException decodeException(String stored) {
    new ChangeRestorer(parameters).repeat(ExceptionCodec.changes(stored));
    return super.decodeException(stored);
  }

  private static Type valueType(Method method) {
    return CompletionStage.class.isAssignableFrom(method.getReturnType())
            && method.getGenericReturnType() instanceof ParameterizedType future
        ? future.getActualTypeArguments()[0]
        : method.getGenericReturnType();
  }

  @Override
  String encode(ToolExecutionResult result, EffectCall.Try effect) {
    List<Change> changed = new ChangeFinder(parameters).find();
    List<Content> contents = result.resultContents();
    boolean onlyContents = changed.isEmpty() && !result.isError() && result.attributes().isEmpty();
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
        + Json.toJson(
            new Stored(
                ChatMessageSerializer.messageToJson(message),
                Map.of(),
                List.of(),
                changed.isEmpty() ? null : changed));
  }

  @Override
  ToolExecutionResult decode(String text) {
    if (!text.startsWith(MARKER)) {
      return result(List.of(TextContent.from(text))).build();
    }
    Stored stored = Json.fromJson(text.substring(MARKER.length()), Stored.class);
    ChangeRestorer restorer = new ChangeRestorer(parameters);
    restorer.repeat(stored.parameters(), stored.removed());
    Optional.ofNullable(stored.changes()).ifPresent(restorer::repeat);
    ToolExecutionResultMessage message =
        (ToolExecutionResultMessage) ChatMessageDeserializer.messageFromJson(stored.message());
    return result(message.contents())
        .isError(Boolean.TRUE.equals(message.isError()))
        .attributes(message.attributes())
        .build();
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
