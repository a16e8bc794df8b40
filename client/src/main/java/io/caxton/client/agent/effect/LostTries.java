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

  /** Leaves out each effect whose try has stopped at an operation inside it. */
  static Set<String> inDoubt(List<RecordedEffect> entries) {
    Map<String, Long> lost = new HashMap<>();
    entries.stream()
        .filter(LostTries::isLost)
        .forEach(entry -> lost.put(entry.getKey(), entry.getInterruptedPosition()));
    for (RecordedEffect entry : entries) {
      if (!lost.isEmpty() && !entry.getKey().contains(Keys.RETRY)) {
        Keys.outer(entry.getKey(), 0)
            .filter(outer -> hasStoppedAt(entry, lost.getOrDefault(outer, 0L)))
            .forEach(lost::remove);
      }
    }
    return lost.keySet();
  }

  private static boolean isLost(RecordedEffect entry) {
    return entry.getKind() == EntryKind.ENTRY_KIND_EFFECT && !History.isSettled(entry);
  }

  private static boolean hasStoppedAt(RecordedEffect entry, long interrupted) {
    long end = entry.getEndedPosition();
    boolean wasOpen = entry.getBegunPosition() <= interrupted && (end == 0 || end > interrupted);
    return switch (entry.getKind()) {
      case ENTRY_KIND_STEP, ENTRY_KIND_VALUE, ENTRY_KIND_CLEANUP -> false;
      case ENTRY_KIND_EFFECT -> interrupted == 0 ? isLost(entry) : wasOpen;
      case ENTRY_KIND_QUESTION -> interrupted == 0 || wasOpen;
      // Code often starts the other kinds without waiting for them.
      default -> interrupted == 0;
    };
  }
}
