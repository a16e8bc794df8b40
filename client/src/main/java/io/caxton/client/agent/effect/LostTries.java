package io.caxton.client.agent.effect;

import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the effects whose lost try may have got past a version marker that new code adds. */
final class LostTries {
  private LostTries() {}

  /** Leaves out each effect whose try is known to have stopped at an operation inside it. */
  static Set<String> inDoubt(List<RecordedEffect> entries) {
    Map<String, Long> lost = new HashMap<>();
    for (RecordedEffect entry : entries) {
      if (entry.getKind() == EntryKind.ENTRY_KIND_EFFECT && !History.isSettled(entry)) {
        lost.put(entry.getKey(), entry.getInterruptedPosition());
      }
    }
    for (RecordedEffect entry : entries) {
      if (!lost.isEmpty() && entry.getKind() != EntryKind.ENTRY_KIND_VALUE) {
        Keys.outer(entry.getKey().split(Keys.RETRY, -1)[0], 0)
            .filter(outer -> lost.getOrDefault(outer, 0L) == 0 || wasOpen(entry, lost.get(outer)))
            .forEach(lost::remove);
      }
    }
    return lost.keySet();
  }

  private static boolean wasOpen(RecordedEffect entry, long position) {
    // A resume clears the count of a call that it retries.
    boolean retried =
        !entry.getFailure().isEmpty()
            && entry.getFailures() == 0
            && entry.getKindValue() < EntryKind.ENTRY_KIND_VALUE_VALUE;
    long end = entry.getEndedPosition();
    return entry.getBegunPosition() <= position && (end == 0 || end > position || retried);
  }
}
