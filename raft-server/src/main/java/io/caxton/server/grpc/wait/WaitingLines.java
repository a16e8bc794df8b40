package io.caxton.server.grpc.wait;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Who waits for something to take from named places (queues, inboxes) of a fleet; leader only. One
 * waiter is woken for a place that has something; when it has been served and something is left,
 * the next is. Thread-safe.
 */
public final class WaitingLines {
  /**
   * A place. Fields may be "": a queue has one for tasks that ask for nothing and one for each
   * capability that some ask for; an agent one of its own where the others cannot help it.
   */
  public record Key(String fleet, String name, String capability, String agentId) {
    public Key(String fleet, String name) {
      this(fleet, name, "", "");
    }
  }

  /** Somebody who waits at any of several places. Woken once. */
  public static final class Waiter {
    private final List<Key> keys;
    private final Consumer<Waiter> wake;
    private final Optional<Consumer<Waiter>> early;
    private boolean parked;

    private Waiter(List<Key> keys, Consumer<Waiter> wake, Optional<Consumer<Waiter>> early) {
      this.early = early;
      this.keys = keys;
      this.wake = wake;
    }
  }

  private final Predicate<Key> hasSome;
  private final Executor replies;
  private final Map<Key, Deque<Waiter>> waiting = new HashMap<>();

  /**
   * @param hasSome whether there is something to take now
   */
  public WaitingLines(Predicate<Key> hasSome, Executor replies) {
    this.hasSome = hasSome;
    this.replies = replies;
  }

  public boolean any(List<Key> keys) {
    for (Key key : keys) {
      if (hasSome.test(key)) {
        return true;
      }
    }
    return false;
  }

  /** Waits until there may be something; {@code wake} is told on a reply thread, once. */
  public Waiter park(List<Key> keys, Consumer<Waiter> wake) {
    return park(new Waiter(keys, wake, Optional.empty()));
  }

  /** The same for one whom a take in vain does no harm: it may be told {@code early} instead. */
  public Waiter park(List<Key> keys, Consumer<Waiter> wake, Consumer<Waiter> early) {
    return park(new Waiter(keys, wake, Optional.of(early)));
  }

  private Waiter park(Waiter waiter) {
    synchronized (this) {
      waiter.parked = true;
      for (Key key : waiter.keys) {
        waiting.computeIfAbsent(key, k -> new ArrayDeque<>()).addLast(waiter);
      }
    }
    if (any(waiter.keys)) {
      wakeLeftOver(waiter.keys);
    }
    return waiter;
  }

  /** How many wait at this place now. */
  public synchronized int waitingAt(Key key) {
    Deque<Waiter> line = waiting.get(key);
    return line == null ? 0 : line.size();
  }

  public synchronized void unpark(Waiter waiter) {
    if (!waiter.parked) {
      return;
    }
    waiter.parked = false;
    for (Key key : waiter.keys) {
      Deque<Waiter> line = waiting.get(key);
      if (line != null && line.remove(waiter) && line.isEmpty()) {
        waiting.remove(key);
      }
    }
  }

  /**
   * Takes at once if there is something, or if the caller does not wait; else when it is woken or
   * its time is over. One that has gone away by then leaves what there is to the next.
   */
  <T> CompletableFuture<T> take(
      List<Key> places,
      int waitMillis,
      BooleanSupplier gone,
      Supplier<CompletableFuture<T>> taking,
      T nothing) {
    if (waitMillis == 0 || any(places)) {
      return taking.get();
    }
    CompletableFuture<Void> woken = new CompletableFuture<>();
    Waiter waiter = park(places, any -> woken.complete(null));
    return woken
        .completeOnTimeout(null, waitMillis, TimeUnit.MILLISECONDS)
        .thenComposeAsync(
            over -> {
              unpark(waiter);
              if (gone.getAsBoolean()) {
                wakeNext(waiter);
                return CompletableFuture.completedFuture(nothing);
              }
              return taking.get().whenComplete((taken, failure) -> wakeNext(waiter));
            },
            replies);
  }

  /**
   * Something was proposed for this place: tells the first in line on this thread, if it asked to.
   */
  void expect(Key key) {
    Waiter first;
    synchronized (this) {
      Deque<Waiter> line = waiting.get(key);
      if (line == null || line.getFirst().early.isEmpty()) {
        return;
      }
      first = line.getFirst();
      unpark(first);
    }
    first.early.orElseThrow().accept(first);
  }

  /** Something came to this place. */
  public void ready(Key key) {
    wakeOne(key);
  }

  /** After a waiter was served or left: whoever is next, if anything is left. */
  public void wakeNext(Waiter served) {
    for (Key key : served.keys) {
      if (hasSome.test(key)) {
        wakeOne(key);
      }
    }
  }

  public void wakeLeftOver(List<Key> keys) {
    for (Key key : keys) {
      if (isAwaited(key) && hasSome.test(key)) {
        wakeOne(key);
      }
    }
  }

  /** What those who wait here may take has changed: wakes the first who now finds something. */
  void lookAgain(Key key) {
    List<Waiter> waiters;
    synchronized (this) {
      waiters = List.copyOf(waiting.getOrDefault(key, new ArrayDeque<>()));
    }
    for (Waiter waiter : waiters) {
      if (any(waiter.keys)) {
        wake(waiter);
        return;
      }
    }
  }

  private void wake(Waiter waiter) {
    synchronized (this) {
      if (!waiter.parked) {
        return;
      }
      unpark(waiter);
    }
    replies.execute(() -> waiter.wake.accept(waiter));
  }

  private synchronized boolean isAwaited(Key key) {
    return waiting.containsKey(key);
  }

  private void wakeOne(Key key) {
    Waiter waiter;
    synchronized (this) {
      Deque<Waiter> line = waiting.get(key);
      if (line == null) {
        return;
      }
      waiter = line.peekFirst();
      unpark(waiter);
    }
    replies.execute(() -> waiter.wake.accept(waiter));
  }

  /** Any place may have got something: wakes all who find some. */
  public void lookEverywhere() {
    List<Waiter> all;
    synchronized (this) {
      all = waiting.values().stream().flatMap(Deque::stream).distinct().toList();
    }
    all.stream().filter(waiter -> any(waiter.keys)).forEach(this::wake);
  }

  /** Nothing more comes here: everybody is woken. */
  public void wakeAll() {
    Set<Waiter> waiters;
    synchronized (this) {
      List<Waiter> all = new ArrayList<>();
      waiting.values().forEach(all::addAll);
      waiters = new LinkedHashSet<>(all);
      waiters.forEach(this::unpark);
    }
    waiters.forEach(waiter -> replies.execute(() -> waiter.wake.accept(waiter)));
  }
}
