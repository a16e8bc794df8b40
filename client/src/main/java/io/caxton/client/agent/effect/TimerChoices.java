package io.caxton.client.agent.effect;

import com.google.common.cache.CacheBuilder;
import io.caxton.client.agent.FinalFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Tells values that a plain timeout has changed from those that contain a timestamp. */
final class TimerChoices {
  /** The wrong digest that each operation last had in this process. */
  private static final Map<String, Integer> DIGESTS =
      CacheBuilder.newBuilder().maximumSize(10_000).<String, Integer>build().asMap();

  /** The runs whose values differ in every pass. */
  private static final Map<String, Boolean> CHANGING =
      CacheBuilder.newBuilder().maximumSize(10_000).<String, Boolean>build().asMap();

  /** A date or time of day, which can be the same in several replays. */
  private static final Pattern CLOCK =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\d|\\d\\d?(:\\d\\d){1,2}(\\.\\d+)?");

  // No thread waits for these timers, so only the code shows them.
  private static final Mention FALLBACK = new Mention("completeOnTimeout");
  private static final Mention DEADLINE = new Mention("orTimeout");

  private static final Mention TIMEOUT = new Mention("java/util/concurrent/TimeoutException");

  private static final class Mention extends ClassValue<Boolean> {
    private final String method;

    Mention(String method) {
      this.method = method;
    }

    @Override
    protected Boolean computeValue(Class<?> type) {
      String name = type.getName();
      if (name.startsWith("java.") || ThreadScope.SDK.matcher(name).matches()) {
        return false;
      }
      try (InputStream code = type.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
        return code != null
            && new String(code.readAllBytes(), StandardCharsets.ISO_8859_1).contains(method);
      } catch (IOException unreadable) {
        return false;
      }
    }

    boolean isInCaller() {
      return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
          .walk(frames -> frames.anyMatch(frame -> get(frame.getDeclaringClass())));
    }
  }

  private TimerChoices() {}

  /** The calling thread has given this recorded effect other values. */
  static Optional<FinalFailure> suspect(Operation effect) {
    Invocation live = effect.scope.live;
    if (!effect.scope.isRoot() || live.history.lastThreadOutcome == 0) {
      return Optional.empty();
    }
    boolean isConstant = isConstant(effect, effect.origin.getArgumentsDigest());
    // A value such as a rotated token may change, so a thread must have been left behind too.
    boolean timed =
        (effect.scope.queue().isOutOfTurn(effect)
                || (effect.origin.getAfterThreads() && effect.scope.activity.isAnotherHeldUp()))
            && (live.timedJoins.hasJoined() || hasHiddenTimer());
    return timed && isConstant
        ? Optional.of(
            new FinalFailure(
                "a replay gave effect '"
                    + effect.key
                    + "' other values, which a plain timeout may have chosen. Use run.sleep and"
                    + " run.any for that. If the code has changed, put the change behind"
                    + " run.version"))
        : Optional.empty();
  }

  /** Without permits, the recorded answer would apply to whatever the question says now. */
  static Optional<FinalFailure> suspect(Operation question, String before, String text) {
    Invocation live = question.scope.live;
    boolean timed =
        question.scope.isRoot()
            && live.history.lastThreadOutcome > 0
            && !CLOCK.matcher(before).replaceAll("").equals(CLOCK.matcher(text).replaceAll(""))
            && (live.timedJoins.isDoubtful || hasHiddenTimer() || TIMEOUT.isInCaller());
    return timed && isConstant(question, text.hashCode())
        ? Optional.of(
            new FinalFailure(
                "a replay gave question '"
                    + question.key
                    + "' another text, which a plain timeout may have chosen. Add permits, so that"
                    + " a resume asks again. If the code has changed, put the change behind"
                    + " run.version"))
        : Optional.empty();
  }

  static boolean hasHiddenTimer() {
    return FALLBACK.isInCaller() || DEADLINE.isInCaller();
  }

  /** Notes a wrong digest, and returns whether the run's wrong values are the same in each pass. */
  private static boolean isConstant(Operation operation, int digest) {
    String run = operation.scope.live.localId();
    Integer before = DIGESTS.put(run + "/" + operation.key, digest);
    if (before != null && before != digest) {
      CHANGING.put(run, true);
    }
    return !CHANGING.containsKey(run);
  }
}
