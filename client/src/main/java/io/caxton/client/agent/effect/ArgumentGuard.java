package io.caxton.client.agent.effect;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.FinalFailure;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Notices a replay that moves captured values from one effect's key to another. A difference alone
 * is only logged, because a captured timestamp is harmless.
 */
final class ArgumentGuard {
  private static final String ADVICE =
      "Key each effect by its item instead of its position, and do not share a random generator"
          + " between threads";

  private final Invocation live;

  /** The keys by their recorded digests. This is filled at the first difference. */
  private final ListMultimap<Integer, String> recorded = ArrayListMultimap.create();

  /** The recorded digests that this pass did not give to their effects. */
  private final Set<Integer> displaced = new HashSet<>();

  ArgumentGuard(Invocation live) {
    this.live = live;
  }

  void note(Operation operation, EffectCall<?> call) {
    int digest = CapturedValues.digest(operation.key, call);
    synchronized (live.lock) {
      operation.origin = operation.origin.toBuilder().setArgumentsDigest(digest).build();
      int before =
          live.history
              .find(operation.key)
              .map(entry -> entry.getOrigin().getArgumentsDigest())
              .orElse(0);
      if (digest == 0 || before == 0 || before == digest) {
        return;
      }
      if (displaced.isEmpty()) {
        live.history.entries.forEach(
            (key, entry) -> recorded.put(entry.getOrigin().getArgumentsDigest(), key));
        Invocation.LOG.log(
            Level.WARNING,
            "a replay of run %s gave effect '%s' other values than before"
                .formatted(live.history.runId, operation.key));
      }
      displaced.add(before);
      operation.scope.queue().pace.doubt(operation);
      check(operation);
    }
  }

  /** Values have moved only if their own key has lost them. A rotated token merely spreads. */
  void check(Operation operation) {
    synchronized (live.lock) {
      int digest = operation.origin.getArgumentsDigest();

      List<String> keys = recorded.get(digest);
      // Values that several effects share do not identify an item.
      if (displaced.contains(digest) && keys.size() == 1 && !keys.contains(operation.key)) {
        String problem =
            "effect '%s' got the values that were recorded for '%s', because the handler's order changed in a replay. %s"
                .formatted(operation.key, keys.getFirst(), ADVICE);
        live.replayIfAllowed(operation.scope, problem);
        throw live.fail(new FinalFailure(problem), operation.scope);
      }
    }
  }
}
