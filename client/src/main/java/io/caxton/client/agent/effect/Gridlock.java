package io.caxton.client.agent.effect;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Ends a deadlock among replays that each hold permits of a shared limiter and need more. All but
 * the oldest replay yield their permits, and return one after another.
 */
final class Gridlock {
  static final Gridlock SHARED = new Gridlock();
  static final long POLL_MILLIS = 250;

  /** This is below a replay's patience, and unlike the usual lengths of timers. */
  private static final long STUCK_MILLIS = 3_200;

  /** Timers can look like a deadlock, so it has to be detected again. */
  private static final long EPISODE_MILLIS = 15_000;

  private static final long PROOF_MILLIS = 1_500;
  private static final long RETURN_MILLIS = 2_000;
  private static final long SPACING_MILLIS = 100;
  private static final long COOLDOWN_MILLIS = 60_000;

  private static final class Wait {
    final String key;
    final Set<String> begun;
    final long since = Threads.millis();
    long polled;

    Wait(String key, Set<String> begun) {
      this.key = key;
      this.begun = begun;
    }

    String name() {
      return Keys.withoutDigits(key);
    }
  }

  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, Wait> waits = new ConcurrentSkipListMap<>();

  /** The names of the limited operations, while replays yield. */
  private final Set<String> names = new HashSet<>();

  /** The wait that must end soon if permits were the cause. */
  private Optional<Wait> test = Optional.empty();

  private long began;
  private long lastReturn;
  private long nextReview = Threads.millis();

  /** Replays are identified by numbers, in the order of their starts. */
  long nextNumber() {
    return numbers.incrementAndGet();
  }

  void leave(long replay) {
    waits.remove(replay);
  }

  /** Notes a wait for a key. Returns when the replay should start again, or 0 to wait on. */
  synchronized long delayMillis(long replay, String key, Set<String> begun) {
    long now = Threads.millis();
    Wait wait =
        waits.compute(
            replay,
            (unused, old) -> old != null && old.key.equals(key) ? old : new Wait(key, begun));
    wait.polled = now;
    if (now >= nextReview) {
      review(now);
    }
    if (!names.contains(wait.name()) || oldest().equals(Optional.of(wait))) {
      return 0;
    }
    leave(replay);
    lastReturn = Math.max(now + RETURN_MILLIS, lastReturn + SPACING_MILLIS);
    return lastReturn - now;
  }

  private Optional<Wait> oldest() {
    return waits.values().stream().filter(each -> names.contains(each.name())).findFirst();
  }

  private void review(long now) {
    nextReview = now + POLL_MILLIS;
    waits.values().removeIf(each -> now - each.polled > 4 * POLL_MILLIS);
    if (now > Math.min(lastReturn + RETURN_MILLIS, began + EPISODE_MILLIS)) {
      names.clear();
    }
    if (names.isEmpty()) {
      detect(now);
      return;
    }
    Optional<Wait> oldest = oldest();
    boolean busy = Contention.isRunning(names);
    if (busy || test.filter(each -> each.begun.contains(each.key)).isPresent()) {
      test = Optional.empty();
    }
    long waited = oldest.map(each -> now - Math.max(began, each.since)).orElse(0L);
    boolean disproved = test.isPresent() && now - began > PROOF_MILLIS;
    if (disproved || (!busy && waited > STUCK_MILLIS)) {
      // The cause is a timer, a code change or a lowered limit.
      names.clear();
      nextReview = now + COOLDOWN_MILLIS;
    }
  }

  private void detect(long now) {
    List<Wait> stuck =
        waits.values().stream()
            .filter(each -> !each.begun.contains(each.key) && now - each.since > STUCK_MILLIS)
            .toList();
    Set<String> wanted = stuck.stream().map(Wait::name).collect(Collectors.toSet());
    if (stuck.size() < 2 || Contention.isRunning(wanted)) {
      return;
    }
    Set<String> begun =
        stuck.stream()
            .flatMap(each -> each.begun.stream())
            .map(Keys::withoutDigits)
            .collect(Collectors.toSet());
    // Nobody begins an operation that new code has removed.
    if (Collections.disjoint(wanted, begun)) {
      nextReview = now + PROOF_MILLIS;
      return;
    }
    names.addAll(wanted);
    names.addAll(begun);
    test = oldest();
    began = now;
    lastReturn = now;
  }
}
