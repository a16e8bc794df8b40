package io.caxton.client.agent.effect;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.caxton.v1.EffectState;
import io.caxton.v1.RecordedEffect;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Clears the turns of {@link Bystanders} between a failure and its retry. The retry keeps the
 * pool's thread that the failure once freed, so a replay cannot restore their order.
 */
final class StaleTurns {
  private StaleTurns() {}

  static List<RecordedEffect> cleared(List<RecordedEffect> entries) {
    List<RecordedEffect> threaded = entries.stream().filter(StaleTurns::isThreaded).toList();
    // These turns follow an outcome that the handler observed and that has been withdrawn.
    NavigableSet<Integer> orphans = new TreeSet<>();
    threaded.forEach(entry -> orphans.add(entry.getOrigin().getTurn()));
    entries.stream()
        .filter(entry -> !awaitsRetry(entry))
        .forEach(entry -> orphans.remove(entry.getOutcome() + 1));
    RangeSet<Integer> stale = TreeRangeSet.create();
    for (RecordedEffect call : threaded) {
      Integer from = orphans.higher(call.getOrigin().getTurn());
      int to = awaitsRetry(call) ? Integer.MAX_VALUE : call.getOutcome();
      if (from != null && from <= to && (awaitsRetry(call) || call.getTries() > 1)) {
        stale.add(Range.closed(from, to));
      }
    }
    return entries.stream()
        .map(
            entry ->
                isThreaded(entry) && stale.contains(entry.getOrigin().getTurn())
                    ? entry.toBuilder()
                        .setOrigin(entry.getOrigin().toBuilder().clearTurn().clearInsertedAt())
                        .build()
                    : entry)
        .toList();
  }

  private static boolean isThreaded(RecordedEffect entry) {
    return entry.getOrigin().getSite() != 0
        && entry.getOrigin().getScopeLength() == 0
        && entry.getOrigin().getTurn() > 0;
  }

  private static boolean awaitsRetry(RecordedEffect call) {
    return call.getTries() > 0
        && call.getState() == EffectState.EFFECT_STATE_FAILED
        && call.getFailures() == 0
        && !call.getCancelled()
        && !call.getFailure().isEmpty();
  }
}
