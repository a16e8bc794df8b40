package io.caxton.client.agent.effect;

import com.google.common.cache.CacheBuilder;
import io.caxton.client.agent.FinalFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/** Tells an effect whose values a plain timeout has changed from one that captures a timestamp. */
final class TimerChoices {
  /** The wrong digest that each effect last had in this process. */
  private static final Map<String, Integer> DIGESTS =
      CacheBuilder.newBuilder().maximumSize(10_000).<String, Integer>build().asMap();

  /** The runs whose values differ in every pass. */
  private static final Map<String, Boolean> CHANGING =
      CacheBuilder.newBuilder().maximumSize(10_000).<String, Boolean>build().asMap();

  // No thread waits for these timers, so only the code shows them.
  private static final Mention FALLBACK = new Mention("completeOnTimeout");
  private static final Mention DEADLINE = new Mention("orTimeout");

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
            && (FALLBACK.isInCaller() || live.timedJoins.hasJoined() || DEADLINE.isInCaller());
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
}
