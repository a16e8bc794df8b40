package io.caxton.state.replica;

import io.caxton.state.time.Timer;
import io.caxton.state.time.TimerHeap;
import java.util.ArrayList;
import java.util.List;

/** The timers of all nouns that a sweep ends. */
public final class Deadlines {
  private final List<TimerHeap<?>> work = new ArrayList<>();
  private final List<TimerHeap<?>> upkeep = new ArrayList<>();
  private final List<TimerHeap<?>> wall = new ArrayList<>();

  /** For what callers can tell when it happens: tasks, messages and conversations that go on. */
  public <T extends Timer> TimerHeap<T> work() {
    return added(work);
  }

  /** For leases, which live on if somebody renews them, and for what is only forgotten. */
  public <T extends Timer> TimerHeap<T> upkeep() {
    return added(upkeep);
  }

  /** For what is due by the wall clock, and not by the tick. */
  public <T extends Timer> TimerHeap<T> wall() {
    return added(wall);
  }

  /** The earliest of {@link #wall}, or {@link TimerHeap#NEVER}. */
  public long nextWallMillis() {
    return next(wall);
  }

  private static <T extends Timer> TimerHeap<T> added(List<TimerHeap<?>> to) {
    TimerHeap<T> heap = new TimerHeap<>();
    to.add(heap);
    return heap;
  }

  /** The earliest of all, or {@link TimerHeap#NEVER}. */
  public long nextTick() {
    return Math.min(nextWorkTick(), next(upkeep));
  }

  /** The earliest of {@link #work}, or {@link TimerHeap#NEVER}. */
  public long nextWorkTick() {
    return next(work);
  }

  private static long next(List<TimerHeap<?>> heaps) {
    long next = TimerHeap.NEVER;
    for (int i = 0; i < heaps.size(); i++) {
      next = Math.min(next, heaps.get(i).nextAt());
    }
    return next;
  }
}
