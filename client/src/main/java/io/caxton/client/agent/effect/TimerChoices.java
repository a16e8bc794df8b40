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

  /** The descriptor of {@code Future.get(long, TimeUnit)}. */
  private static final Mention TIMED_GET =
      new Mention("(JLjava/util/concurrent/TimeUnit;)Ljava/lang/Object;");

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
    int digest = effect.origin.getArgumentsDigest();
    Integer before = DIGESTS.put(live.localId() + "/" + effect.key, digest);
    if (before != null && before != digest) {
      CHANGING.put(live.localId(), true);
    }
    // A value such as a rotated token may change, so a thread must have been left behind too.
    boolean timed =
        (effect.scope.queue().isOutOfTurn(effect)
                || (effect.origin.getAfterThreads() && effect.scope.activity.isAnotherHeldUp()))
            && (live.timedJoins.hasJoined() || hasHiddenTimer());
    return timed && !CHANGING.containsKey(live.localId())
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
  static void checkText(Operation question, String recorded, String text) {
    Invocation live = question.scope.live;
    if (text.equals(recorded)
        || !live.timedJoins.mayDiffer()
        || CLOCK.matcher(recorded).replaceAll("").equals(CLOCK.matcher(text).replaceAll(""))) {
      return;
    }
    String problem =
        "a replay gave question '"
            + question.key
            + "' another text, which a plain timeout may have chosen. Add permits, so that a"
            + " resume asks again. If the code has changed, put the change behind run.version";
    Integer before = DIGESTS.put(live.localId() + "/" + question.key, text.hashCode());
    if (before == null) {
      live.allowReplay();
      live.replayIfAllowed(question.scope, problem);
    } else if (before == text.hashCode()) {
      live.root.queue().expected.passed.reject(question.scope, new FinalFailure(problem));
    }
  }

  static boolean mayHaveTimeout() {
    return TIMED_GET.isInCaller() || hasHiddenTimer();
  }

  static boolean hasHiddenTimer() {
    return FALLBACK.isInCaller() || DEADLINE.isInCaller();
  }
}
