package io.caxton.client.langchain4j;

import dev.langchain4j.exception.ToolArgumentsException;
import dev.langchain4j.exception.ToolErrorVisibleToLlm;
import dev.langchain4j.internal.Json;
import io.caxton.client.agent.failure.Classifier;
import io.caxton.client.agent.failure.Failure;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stores an exception with its type and fields. If it cannot be restored, a substitute selects the
 * same error handler and gives the model the same text.
 */
final class ExceptionCodec {
  private static final String NESTED = "langchain4j";

  private record Summary(boolean arguments, boolean visible, String text) {
    static Summary of(Throwable thrown) {
      Throwable cause = Objects.requireNonNullElse(thrown.getCause(), thrown);
      Optional<String> forModel =
          Stream.of(cause, thrown)
              .filter(ToolErrorVisibleToLlm.class::isInstance)
              .map(error -> ((ToolErrorVisibleToLlm) error).messageForLlm())
              .filter(text -> text != null && !text.isBlank())
              .findFirst();
      return new Summary(
          thrown instanceof ToolArgumentsException,
          forModel.isPresent(),
          forModel.orElse(
              Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getName())));
    }

    boolean describes(Throwable restored) {
      try {
        return equals(of(restored));
      } catch (RuntimeException messageNeedsLostField) {
        return false;
      }
    }

    RuntimeException substitute() {
      RuntimeException error =
          visible ? ToolErrorVisibleToLlm.from(text) : new RuntimeException(text);
      return arguments ? new ToolArgumentsException(error) : error;
    }
  }

  private record Stored(Summary summary, String serialized, List<Change> changes) {}

  private ExceptionCodec() {}

  static String encode(Exception thrown, List<Change> changes) {
    Map<Object, Object> fields =
        parse(Json.toJson(new Stored(Summary.of(thrown), PlainValues.encode(thrown), changes)));
    // Older clients reject a field that they do not know.
    fields.remove("changes", List.of());
    String json = Json.toJson(fields);
    if (Classifier.classify(thrown).retryAfter().isEmpty()) {
      return json;
    }
    // The engine reads the delay from its own record. Without a traceback, it lets the adapter
    // restore the exception.
    Map<Object, Object> record = parse(new String(Failure.record(thrown), StandardCharsets.UTF_8));
    record.put("traceback", "");
    record.put(NESTED, json);
    return Json.toJson(record);
  }

  private static Map<Object, Object> parse(String json) {
    Map<?, ?> fields = Json.fromJson(json, Map.class);
    return new LinkedHashMap<>(fields);
  }

  private static Stored stored(String json) {
    return Json.fromJson((String) parse(json).getOrDefault(NESTED, json), Stored.class);
  }

  /** What a tool did to its invocation parameters before it threw. */
  static List<Change> changes(String json) {
    return Objects.requireNonNullElse(stored(json).changes(), List.of());
  }

  static RuntimeException decode(String json) {
    Stored stored = stored(json);
    return PlainValues.decode(stored.serialized())
        .filter(RuntimeException.class::isInstance)
        .map(RuntimeException.class::cast)
        .filter(stored.summary()::describes)
        .orElseGet(stored.summary()::substitute);
  }
}
