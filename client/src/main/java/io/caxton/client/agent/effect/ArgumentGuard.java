package io.caxton.client.agent.effect;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.hash.Hashing;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.FinalFailure;
import io.caxton.v1.EntryKind;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.RecordedEffect;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Notices a replay that moves an effect's captured values, or a child's input, from one key to
 * another. A difference alone is logged, unless {@link TimerChoices} suspects a timeout.
 */
final class ArgumentGuard {
  private static final String ADVICE =
      "Key each operation by its item instead of its position, and do not share a random generator"
          + " between threads";
  private static final String STALE =
      ", because later calls have changed the agent's state. Correct the state with a new call"
          + " instead";

  private final Invocation live;

  /** The position at which a keyed agent's state was last written. */
  volatile long stateRevision;

  /** The keys by their recorded digests. This is filled at the first difference. */
  private final ListMultimap<Integer, String> recorded = ArrayListMultimap.create();

  /** The recorded digests that this pass did not give to their effects. */
  private final Set<Integer> displaced = new HashSet<>();

  ArgumentGuard(Invocation live) {
    this.live = live;
  }

  void note(Operation operation, EffectCall<?> call) {
    synchronized (live.lock) {
      if (differs(operation, CapturedValues.digest(operation.key, call))) {
        new ThreadOwners(live).differs(operation);
        DeliveryQueue queue = operation.scope.queue();
        Optional<FinalFailure> timed = TimerChoices.suspect(operation);
        queue.pace.doubt(operation);
        timed.ifPresent(failure -> queue.expected.passed.reject(operation.scope, failure));
        check(operation);
      }
    }
  }

  /** Rejects only a new child, because a recorded one is not started again. */
  void note(Operation operation, NewTask child) {
    synchronized (live.lock) {
      int digest =
          Hashing.murmur3_32_fixed()
              .newHasher()
              .putUnencodedChars(Keys.withoutDigits(operation.key))
              .putUnencodedChars(child.getQueue() + " " + child.getOrderingKey() + " ")
              .putBytes(child.getPayload().asReadOnlyByteBuffer())
              .hash()
              .asInt();
      if (!differs(operation, digest) && live.history.find(operation.key).isEmpty()) {
        check(operation);
        live.root.queue().checkCall(operation);
        live.substitutions.before(operation);
      }
    }
  }

  /** A new answer could not prevent a call that has followed the earlier one. */
  void note(Operation operation, NewQuestion question) {
    RecordedEffect asked = live.history.entries.get(operation.key);
    if (stateRevision == 0
        || asked == null
        || asked.getEndedPosition() == 0
        || asked.getQuestion().getAsked().getPermits().equals(question.getPermits())) {
      return;
    }
    for (RecordedEffect entry : live.history.entries.values()) {
      if (entry.getBegunPosition() > asked.getEndedPosition()
          && entry.getKey().startsWith(operation.scope.prefix)
          && actedOnOlderState(entry)) {
        String problem =
            "'%s' has followed an answer to '%s' that permitted another call"
                .formatted(entry.getKey(), operation.key);
        throw live.fail(new FinalFailure(problem + STALE), operation.scope);
      }
    }
  }

  /** A resumed child keeps its input, so it counts before it has ended. */
  private boolean actedOnOlderState(RecordedEffect entry) {
    boolean isRunningChild =
        entry.getKind() == EntryKind.ENTRY_KIND_CHILD && !History.isSettled(entry);
    return (isRunningChild || (SubstitutionGuard.acts(entry) && History.isDone(entry)))
        && !entry.getReused()
        && entry.getBegunPosition() > 0
        && entry.getBegunPosition() < stateRevision;
  }

  private boolean differs(Operation operation, int digest) {
    operation.origin = operation.origin.toBuilder().setArgumentsDigest(digest).build();
    int before =
        live.history
            .find(operation.key)
            .map(entry -> entry.getOrigin().getArgumentsDigest())
            .orElse(0);
    if (digest == 0 || before == 0 || before == digest) {
      return false;
    }
    if (actedOnOlderState(live.history.entries.get(operation.key))) {
      throw live.fail(
          new FinalFailure(name(operation) + " was made with other values" + STALE),
          operation.scope);
    }
    if (displaced.isEmpty()) {
      live.history.entries.forEach(
          (key, entry) -> recorded.put(entry.getOrigin().getArgumentsDigest(), key));
      Invocation.LOG.log(
          Level.WARNING,
          "a replay of run %s gave %s other values than before"
              .formatted(live.history.runId, name(operation)));
    }
    displaced.add(before);
    return true;
  }

  private static String name(Operation operation) {
    return (operation.isLocal() ? "effect '" : "child '") + operation.key + "'";
  }

  /** Values have moved only if their own key has lost them. A rotated token merely spreads. */
  void check(Operation operation) {
    synchronized (live.lock) {
      int digest = operation.origin.getArgumentsDigest();
      List<String> keys = recorded.get(digest);
      // Values that several effects share do not identify an item.
      if (displaced.contains(digest) && keys.size() == 1 && !keys.contains(operation.key)) {
        String problem =
            "%s got the values that were recorded for '%s', because the handler's order changed in a replay. %s"
                .formatted(name(operation), keys.getFirst(), ADVICE);
        live.replayIfAllowed(operation.scope, problem);
        throw live.fail(new FinalFailure(problem), operation.scope);
      }
    }
  }
}
