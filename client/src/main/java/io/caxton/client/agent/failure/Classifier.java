package io.caxton.client.agent.failure;

import com.google.common.collect.Sets;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.EffectUnknown;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.RetryAfter;
import io.caxton.v1.ErrorReason;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides from an exception and its causes whether the service may have acted. */
public final class Classifier {
  // Patterns for class names. HTTP libraries share no base classes.
  private static final Pattern UNREACHABLE =
      Pattern.compile(
          "(Connect|.*ConnectTimeout|UnknownHost|NoRouteToHost|UnresolvedAddress|SSLHandshake)Exception");
  private static final Pattern LOST_RESPONSE =
      Pattern.compile(
          "(.*Timeout|Interrupted|InterruptedIO|Cancellation|Socket|EOF|NoHttpResponse"
              + "|ConnectionClosed|PrematureClose)Exception");
  private static final Pattern UNDECODABLE = Pattern.compile("(Json.*|Jackson)Exception");
  private static final Pattern HTTP_CLIENT =
      Pattern.compile(
          "(jdk.internal.net.http|sun.net.www.(protocol.)?http|okhttp3|dev.langchain4j.model"
              + "|com.openai|com.anthropic)\\..*");
  // Most of these belong to a package that depends on this one.
  private static final Pattern RECORDED =
      Pattern.compile("io\\.caxton\\..*\\.((Step|Effect|Child)Failed|WaitCancelled|InvalidSignal)");
  // Reactor and the AWS SDK attach these as notes about the same call.
  private static final Pattern DIAGNOSTIC =
      Pattern.compile("^reactor\\.|#block terminated|Request attempt \\d+ failure");
  private static final int CAUSES_MAX = 20;

  private static final Classification FAILED = Classification.of(Kind.FAILED, false);
  private static final Classification NOT_SENT = Classification.of(Kind.FAILED, true);
  private static final Classification SUSPECT = Classification.of(Kind.SUSPECT, false);
  private static final Classification UNKNOWN = Classification.of(Kind.UNKNOWN, true);

  private Classifier() {}

  /** Never throws. */
  public static Classification classify(Throwable error) {
    try {
      return isFinal(error)
          ? Classification.of(Kind.FINAL, false)
          : search(error, Sets.newIdentityHashSet()).orElse(FAILED);
    } catch (RuntimeException | LinkageError | StackOverflowError e) {
      return SUSPECT;
    }
  }

  /** Whether the same call may succeed later, as after a timeout, a 429 or a 503. */
  public static boolean isTransient(Throwable error) {
    return classify(error).isTransient();
  }

  /** Whether the error shows nothing but a busy or unreachable service, which charges nothing. */
  public static boolean wasTurnedAway(Throwable error) {
    return wasTurnedAway(error, CAUSES_MAX);
  }

  private static boolean wasTurnedAway(Throwable error, int depth) {
    Classification verdict = classify(error);
    if (verdict.kind() != Kind.FAILED
        || !verdict.isTransient()
        || depth == 0
        || !Stream.of(error.getSuppressed())
            .filter(
                each ->
                    !DIAGNOSTIC
                        .matcher(each.getClass().getName() + Responses.messageOf(each))
                        .find())
            .allMatch(each -> wasTurnedAway(each, depth - 1))) {
      return false;
    }
    return judge(error).isPresent()
        || error instanceof CaxtonException
        || isA(error, UNREACHABLE)
        || wasTurnedAway(error.getCause(), depth - 1);
  }

  private static boolean isFinal(Throwable error) {
    if (error instanceof CompletionException || error instanceof ExecutionException) {
      return error.getSuppressed().length == 0 && isFinal(error.getCause());
    }
    return error instanceof FinalFailure && !RECORDED.matcher(error.getClass().getName()).matches();
  }

  private static Optional<Classification> search(Throwable error, Set<Throwable> seen) {
    if (error == null || error instanceof FinalFailure || !seen.add(error)) {
      return Optional.empty();
    }
    List<Classification> found =
        Stream.concat(
                withCause(error, seen),
                Stream.of(error.getSuppressed()).flatMap(each -> search(each, seen).stream()))
            .toList();
    var delay =
        found.stream().flatMap(each -> each.retryAfter().stream()).max(Comparator.naturalOrder());
    return found.stream()
        .max(
            Comparator.comparing(Classification::kind)
                .thenComparing(each -> each.status().isPresent()))
        .map(worst -> worst.withDelay(delay));
  }

  private static Stream<Classification> withCause(Throwable error, Set<Throwable> seen) {
    if (error instanceof EffectUnknown) {
      return Stream.of(UNKNOWN);
    }
    if (error instanceof CaxtonException call) {
      // A failure without a reason means that no server responded.
      boolean unreachable = call.reason() == ErrorReason.ERROR_REASON_UNSPECIFIED;
      var definite = Classification.of(Kind.FAILED, unreachable);
      return Stream.of((call.definite() ? definite : UNKNOWN).withDelay(call.retryDelay()));
    }
    if (isA(error, UNREACHABLE)
        || (error instanceof IOException
            && Responses.messageOf(error).equalsIgnoreCase("connect timed out"))) {
      return Stream.of(NOT_SENT);
    }
    Optional<Classification> own = judge(error);
    Optional<Classification> below = search(error.getCause(), seen);
    if (own.isPresent() && below.isPresent() && !(error instanceof RetryAfter)) {
      // gRPC's UNAVAILABLE and the clients' general exceptions say less than their causes.
      var status = own.get().status();
      if (below.get().equals(NOT_SENT) && (status.isEmpty() || status.getAsInt() == 14)) {
        return Stream.of(NOT_SENT.withStatus(status));
      }
      if (status.isEmpty() && below.get().status().isPresent()) {
        return below.stream();
      }
    }
    return Stream.concat(own.stream(), below.stream());
  }

  /** Classifies one exception without its causes. The result is empty for an ordinary one. */
  private static Optional<Classification> judge(Throwable error) {
    if (error instanceof RetryAfter retry) {
      return Optional.of(FAILED.withDelay(Optional.of(retry.delay())));
    }
    Optional<Integer> status = Responses.statusOf(error);
    if (status.orElse(200) == 200 && isStreamError(error)) {
      return Optional.of(UNKNOWN);
    }
    if (status.isPresent()) {
      String text = error.getClass().getName() + ": " + Responses.messageOf(error);
      return Optional.of(
          Classification.ofStatus(status.get(), text).withDelay(Responses.retryAfterOf(error)));
    }
    if (isA(error, LOST_RESPONSE)) {
      return Optional.of(UNKNOWN);
    }
    if (!(error instanceof IOException) && !isA(error, UNDECODABLE)) {
      return Optional.empty();
    }
    // HTTP clients throw plain IOExceptions, so only the stack shows their origin.
    if (Stream.of(error.getStackTrace())
        .noneMatch(frame -> HTTP_CLIENT.matcher(frame.getClassName()).matches())) {
      return Optional.of(SUSPECT);
    }
    // HttpURLConnection reports both 404 and 410 in this way.
    return Optional.of(error instanceof FileNotFoundException ? FAILED : UNKNOWN);
  }

  /** Whether a model's client threw this for an error event, which follows status 200. */
  private static boolean isStreamError(Throwable error) {
    return error.getClass().getSimpleName().equals("SseException")
        || Stream.of(error.getStackTrace())
            .limit(1)
            .anyMatch(
                frame ->
                    frame.getClassName().startsWith("dev.langchain4j.model.")
                        && frame.getMethodName().matches("onEvent|handleError"));
  }

  private static boolean isA(Throwable error, Pattern name) {
    return Stream.<Class<?>>iterate(error.getClass(), Objects::nonNull, Class::getSuperclass)
        .anyMatch(type -> name.matcher(type.getSimpleName()).matches());
  }
}
