package io.caxton.client.agent.failure;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Throwables;
import io.caxton.client.codec.Codec;
import io.caxton.client.codec.JsonIgnoreUnknown;
import io.caxton.client.codec.JsonName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * A recorded failure, which is the same in every pass of a handler.
 *
 * @param type the exception's simple class name, or empty if there was no exception
 * @param outage whether a busy or unreachable service turned the call away
 */
public record Failure(
    String type,
    String message,
    OptionalInt status,
    Optional<Duration> retryAfter,
    String traceback,
    Throwable cause,
    boolean outage) {
  private static final int RECORD_BYTES_MAX = 32 * 1024;
  private static final Pattern CLASS_NAME =
      Pattern.compile("((?:[\\w.$]+[.$])?(_?[A-Z]\\w*))(?:: |$)");

  /** All SDKs share these fields, except {@code java}. */
  @JsonIgnoreUnknown
  record Stored(
      String type,
      String message,
      Optional<Integer> status,
      @JsonName("retry_after_millis") Optional<Long> retryAfterMillis,
      Optional<Boolean> outage,
      String traceback,
      @JsonName("java") Optional<List<String>> classes) {}

  /** Returns JSON of at most 32 KiB, and never throws. */
  public static byte[] record(Throwable error) {
    Classification found = Classifier.classify(error);
    String traceback = tracebackOf(error);
    Optional<Boolean> outage = Optional.of(true).filter(unused -> Classifier.wasTurnedAway(error));
    for (int size = 8192; ; size /= 2) {
      var stored =
          new Stored(
              shorten(error.getClass().getSimpleName(), 256),
              shorten(Responses.messageOf(error), size),
              found.status().stream().boxed().findFirst(),
              found.retryAfter().map(Duration::toMillis),
              outage,
              shorten(traceback, 2 * size),
              size > 256 ? Optional.of(Causes.capture(error)) : Optional.empty());
      byte[] data = Codec.json().encode(stored, Stored.class);
      if (data.length <= RECORD_BYTES_MAX) {
        return data;
      }
    }
  }

  /** Uses the entry's failure text if {@code data} is not a record. Never throws. */
  public static Failure read(byte[] data, String failureText) {
    try {
      Stored stored = Codec.json().decode(data, Stored.class);
      return new Failure(
          stored.type(),
          stored.message(),
          stored.status().map(OptionalInt::of).orElse(OptionalInt.empty()),
          stored.retryAfterMillis().map(Duration::ofMillis),
          stored.traceback(),
          Causes.rebuild(stored.classes().orElse(List.of()), stored.message()),
          stored.outage().orElse(false));
    } catch (RuntimeException e) {
      return fromText(failureText.replaceFirst("^failed, says the \\w+: ", ""));
    }
  }

  private static Failure fromText(String text) {
    var name = CLASS_NAME.matcher(text);
    boolean named = name.lookingAt();
    String message = named ? text.substring(name.end()) : text;
    return new Failure(
        named ? name.group(2) : "",
        message,
        OptionalInt.empty(),
        Optional.empty(),
        "",
        Causes.rebuild(named ? List.of(name.group(1)) : List.of(), message),
        false);
  }

  private static String tracebackOf(Throwable error) {
    try {
      return Throwables.getStackTraceAsString(error);
    } catch (RuntimeException | StackOverflowError e) {
      return "";
    }
  }

  /** Also replaces lone surrogates, which UTF-8 cannot hold. */
  private static String shorten(String text, int length) {
    return new String(text.substring(0, Math.min(length, text.length())).getBytes(UTF_8), UTF_8);
  }
}
