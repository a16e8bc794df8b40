package io.caxton.client.agent.effect;

import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The open waits that new code may have added. They compete with the inserted calls. One may delay
 * its branch, or run beside it as a deadline.
 */
final class AddedWaits {
  private static final long HELD_MILLIS_MAX = 60_000;

  /** Otherwise a loop of very short sleeps would never reach the limit. */
  private static final long PAUSE_MILLIS_MIN = 1_000;

  /** For each wait, the value of {@link #heldMillis} when it began. */
  private final Map<Operation, Long> waits = new HashMap<>();

  /**
   * For how long consecutive waits have held up this turn. Replays agree on lengths, not clocks.
   */
  private long heldMillis;

  void add(Operation wait) {
    waits.put(wait, heldMillis);
  }

  void remove(Operation operation) {
    waits.remove(operation);
  }

  Stream<Operation> stream() {
    return waits.keySet().stream();
  }

  void delivered(Operation operation, boolean inOrder) {
    if (inOrder) {
      heldMillis = 0;
    } else if (waits.containsKey(operation) && operation.pauseMillis >= 0) {
      long end = waits.get(operation) + Math.max(PAUSE_MILLIS_MIN, operation.pauseMillis);
      heldMillis = Math.max(heldMillis, end);
    }
  }

  /** A wait can come first in its turn if that holds up nothing, or only briefly. */
  boolean precede(RecordedEffect missing, Set<Operation> open, History history) {
    List<Operation> beside =
        stream().filter(each -> each.origin.getTurn() == missing.getOrigin().getTurn()).toList();
    if (beside.isEmpty() || open.size() == 1) {
      return !beside.isEmpty();
    }
    // A fork may take another path, so only a wait that it has inherited counts.
    Predicate<Operation> counts =
        each ->
            !missing.getReused()
                || history.find(each.key).filter(RecordedEffect::getReused).isPresent();
    // A sleep in place of an old one may be its new name.
    boolean isSleep =
        missing.getKind() == EntryKind.ENTRY_KIND_SLEEP && missing.getOrigin().getInsertedAt() == 0;
    if (isSleep || beside.stream().filter(counts).noneMatch(this::isBrief)) {
      return false;
    }
    // The code has removed the entry if it has begun an operation that once followed it.
    return missing.getOutcome() == 0
        || open.stream()
            .flatMap(each -> history.find(each.key).stream())
            .allMatch(each -> each.getOrigin().getTurn() <= missing.getOutcome());
  }

  /**
   * Whether an earlier pass added the missing call or value after one of these waits had ended.
   * That wait comes first even if the entry begins, so a replay need not wait for the entry.
   */
  boolean endedBefore(RecordedEffect missing) {
    return Operation.isLocal(missing.getKind())
        && stream()
            .filter(each -> each.origin.getTurn() == missing.getOrigin().getTurn())
            .anyMatch(each -> each.number > 0 && each.number < missing.getOrigin().getInsertedAt());
  }

  private boolean isBrief(Operation wait) {
    return wait.pauseMillis >= 0 && waits.get(wait) + wait.pauseMillis <= HELD_MILLIS_MAX;
  }
}
