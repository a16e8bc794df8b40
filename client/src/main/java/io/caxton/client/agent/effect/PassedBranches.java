package io.caxton.client.agent.effect;

import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Notices a new effect that the code chose because a replay went on without a slow thread. The
 * items of a batch are independent, so only the handler's own thread is suspect.
 */
final class PassedBranches {
  private final History history;

  /** For each passed key, the turn after which entries may depend on it. */
  private final Map<String, Integer> turns = new HashMap<>();

  /** The latest recorded turn that the handler's own thread has reached. */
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

  void handlerBegan(int recordedTurn) {
    if (!turns.isEmpty()) {
 joined = true;
 reached = Math.max(reached, recordedTurn);
    }
  }

  /** Returns the recorded effect that a new one of the handler in this turn may replace. */
  Optional<RecordedEffect> rival(int turn) {
    int first = turns.isEmpty() ? Integer.MAX_VALUE : Collections.min(turns.values());
    if (first > turn) {
      return Optional.empty();
    }
    Optional<RecordedEffect> rival =
        history.begunIn("").stream()
            .filter(each -> each.getKind() == EntryKind.ENTRY_KIND_EFFECT)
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
