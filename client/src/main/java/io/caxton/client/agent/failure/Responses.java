package io.caxton.client.agent.failure;

import com.google.common.reflect.TypeToken;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the response that an exception carries, without depending on the client that threw it. */
final class Responses {
  private static final Duration DELAY_MAX = Duration.ofDays(365);
  private static final Pattern URL_CONNECTION_STATUS =
      Pattern.compile("^Server returned HTTP response code: (\\d{3})");
  private static final Pattern GRPC_PUSHBACK = Pattern.compile("grpc-retry-pushback-ms=(\\d+)");

  private Responses() {}

  static String messageOf(Throwable error) {
    return get(error, "getMessage").map(String::valueOf).orElse("");
  }

  static Optional<Integer> statusOf(Throwable error) {
    return integers(error, "getStatus.getCode.value")
        .filter(code -> code >= 1 && code <= 16)
        .findFirst()
        .or(
            () ->
                integers(
                        error,
                        "statusCode",
                        "getStatusCode",
                        "getStatusCode.value",
                        "status",
                        "response.statusCode",
                        "response.code",
                        "getResponse.getStatus")
                    .filter(code -> code >= 100 && code <= 599)
                    .findFirst())
        .or(() -> find(URL_CONNECTION_STATUS, messageOf(error)).map(Integer::valueOf));
  }

  static Optional<Duration> retryAfterOf(Throwable error) {
    Optional<String> pushback =
        get(error, "getTrailers").flatMap(trailers -> find(GRPC_PUSHBACK, trailers.toString()));
    return header(error, "retry-after-ms")
        .or(() -> pushback)
        .flatMap(text -> delay(text, 1))
        .or(() -> header(error, "retry-after").flatMap(text -> delay(text, 1000)));
  }

  private static Optional<Duration> delay(String text, int unitMillis) {
    try {
      Duration delay =
          text.matches("\\d+(\\.\\d+)?")
              ? Duration.ofMillis(Math.round(Double.parseDouble(text) * unitMillis))
              : Duration.between(
                  Instant.now(), ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME));
      return Optional.of(delay.isNegative() ? Duration.ZERO : delay)
          .filter(each -> each.compareTo(DELAY_MAX) <= 0);
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  private static Optional<String> header(Throwable error, String name) {
    return Stream.of("headers", "response.headers", "getResponseHeaders", "getHeaders")
        .flatMap(path -> get(error, path).stream())
        .flatMap(
            headers ->
                Stream.of("allValues", "values", "get")
                    .flatMap(method -> call(headers, method, name).stream()))
        .<Object>flatMap(value -> value instanceof List<?> all ? all.stream() : Stream.of(value))
        .map(value -> String.valueOf(value).strip())
        .findFirst();
  }

  private static Optional<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).findFirst();
  }

  private static Stream<Integer> integers(Throwable error, String... paths) {
    return Stream.of(paths)
        .flatMap(path -> get(error, path).stream())
        .filter(Integer.class::isInstance)
        .map(Integer.class::cast);
  }

  /** Follows accessors. The result is empty if one is missing or throws. */
  private static Optional<Object> get(Object start, String path) {
    Optional<Object> value = Optional.of(start);
    for (String method : path.split("\\.", -1)) {
      value = value.flatMap(target -> call(target, method));
    }
    return value;
  }

  private static Optional<Object> call(Object target, String name, Object... arguments) {
    // The JDK's classes are accessible only through their interfaces.
    for (Class<?> type : TypeToken.of(target.getClass()).getTypes().rawTypes()) {
      try {
        for (var method : type.getMethods()) {
          if (method.getName().equals(name)
              && method.getParameterCount() == arguments.length
              && method.trySetAccessible()) {
            return Optional.ofNullable(method.invoke(target, arguments));
          }
        }
      } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
        return Optional.empty();
      }
    }
    return Optional.empty();
  }
}
