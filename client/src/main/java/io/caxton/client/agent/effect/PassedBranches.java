package io.caxton.client.agent.effect;

import io.caxton.client.agent.FinalFailure;
import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Notices a new effect that the code chose because a replay went on without a slow thread. The
 * items of a batch are independent, so only the handler's own thread is suspect.
 */
final class PassedBranches {
  private static final Set<EntryKind> WAITS =
      Set.of(
          EntryKind.ENTRY_KIND_SIGNAL, EntryKind.ENTRY_KIND_SLEEP, EntryKind.ENTRY_KIND_QUESTION);

  private final History history;

  /** For each passed key, the turn after which entries may depend on it. */
  private final Map<String, Integer> turns = new HashMap<>();

  /** The turn of the latest recorded wait that the handler's own thread has reached. */
  private int reached;

  private boolean joined;

  PassedBranches(History history) {
    this.history = history;
  }

  void add(RecordedEffect entry, int turn) {
    if (turn > 0 && entry.getOrigin().getSite() != 0) {
      turns.put(entry.getKey(), turn);
    }
  }

  void arrivedInTime(String key) {
    if (!joined) {
      turns.remove(key);
    }
  }

  void handlerBegan(Operation operation) {
    int turn = history.find(operation.key).map(each -> each.getOrigin().getTurn()).orElse(0);
    if (!turns.isEmpty()) {
      joined = joined || turn == 0 || turn > Collections.min(turns.values());
      reached = WAITS.contains(operation.kind) ? Math.max(reached, turn) : reached;
    }
  }

  /** Ends the attempt if this new effect or child may replace a recorded one. */
  void check(Operation call) {
    if (turns.isEmpty()) {
      return;
    }
    Invocation live = call.scope.live;
    Operation outer =
        live.root.running.stream()
            .filter(each -> each.inner != null && call.scope.prefix.startsWith(each.inner.prefix))
            .findFirst()
            .orElse(call);
    if (outer.origin.getSite() == 0 && history.find(outer.key).isEmpty()) {
      Optional<FinalFailure> failure =
          rival(outer.origin.getTurn()).map(each -> replaced(each, outer));
      if (failure.isPresent()) {
        live.replayIfAllowed(call.scope, failure.get().getMessage());
        throw live.fail(failure.get(), call.scope);
      }
    }
  }

  static FinalFailure replaced(RecordedEffect recorded, Operation effect) {
    return new FinalFailure(
        ("a replay began effect '%s' in place of the recorded '%s'. Take a limiter's permit"
                + " inside the step or effect, and put changes to concurrent code behind"
                + " run.version")
            .formatted(effect.key, recorded.getKey()));
  }

  private boolean hasActed(RecordedEffect entry) {
    return SubstitutionGuard.acts(entry)
        || history.begunIn(entry.getKey() + '/').stream().anyMatch(this::hasActed);
  }

  private Optional<RecordedEffect> rival(int turn) {
    int first = Collections.min(turns.values());
    if (first > turn) {
      return Optional.empty();
    }
    Optional<RecordedEffect> rival =
        history.begunIn("").stream()
            .filter(this::hasActed)
            .filter(each -> each.getOrigin().getSite() == 0 && each.getOrigin().getTurn() > first)
            .filter(each -> each.getOutcome() == 0 || each.getOutcome() >= reached)
            .filter(each -> !history.reached.contains(each.getKey()))
            .findFirst();
    if (rival.isEmpty()) {
      turns.clear();
      joined = false;
    }
    return rival;
  }
}
