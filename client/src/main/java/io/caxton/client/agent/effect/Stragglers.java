package io.caxton.client.agent.effect;

import io.caxton.v1.RecordedEffect;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Gives a slow thread a moment to begin an operation whose turn a resume has cleared. The wait is
 * short, because the operation may have been a reaction to the repaired failure.
 */
final class Stragglers {
  private static final long GRACE_MILLIS = 1_000;

  private final PriorityQueue<RecordedEffect> entries =
      new PriorityQueue<>(Comparator.comparingInt(RecordedEffect::getOutcome));
  private final Set<String> begun;
  private long sinceMillis = Threads.millis();

  Stragglers(List<RecordedEffect> repaired, Set<String> begun) {
    repaired.stream().filter(each -> each.getOrigin().getSite() != 0).forEach(entries::add);
    this.begun = begun;
  }

  void restart() {
    sinceMillis = Threads.millis();
  }

  boolean precede(int outcome) {
    while (!entries.isEmpty() && begun.contains(entries.element().getKey())) {
      entries.remove();
    }
    if (entries.isEmpty() || entries.element().getOutcome() > outcome) {
      return false;
    }
    if (Threads.millis() - sinceMillis >= GRACE_MILLIS) {
      entries.clear();
    }
    return !entries.isEmpty();
  }
}
