package io.caxton.client.langchain4j;

import static io.caxton.client.langchain4j.ParameterChanges.USE_TURNS;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Holds back a recorded change while an interrupted tool that may have had a part in it runs again.
 * If that tool leaves the object alone, the change was a sibling's. It must not see the change, or
 * it could take its own mark, such as an id in a set, for finished work. The delay is safe because
 * the tools of one response have no order, and the conversation waits for all of them.
 *
 * <p>Callers hold the lock of the pass. The calls keep this object alive, because it refers to
 * them.
 */
final class DoubtfulChanges {
  private static final Duration WATCH_INTERVAL = Duration.ofMillis(10);

  interface Write {
    void run() throws IllegalAccessException;
  }

  /** A replayed change, and the contents that its object had before. */
  record Replayed(ParameterChanges call, Change change, Object target, Map<Object, Object> before) {
    Map<Object, Object> now() {
      return call.graph.slots(target).orElse(Map.of());
    }
  }

  private static final class Held {
    final Replayed first;
    final List<Write> writes = new ArrayList<>();
    volatile boolean touched;
    volatile boolean released;

    Held(Replayed first) {
      this.first = first;
    }

    boolean touched() {
      if (!same(first.before(), first.now())) {
        touched = true;
      }
      return touched;
    }
  }

  /** For each call's idempotency key, the first change to each object that it may have made. */
  private final Map<String, Map<Object, Replayed>> suspects = new HashMap<>();

  /** The calls that replayed a change to each object since another conversation last did. */
  private final Map<Object, List<ParameterChanges>> writers = new IdentityHashMap<>();

  /** The keys of the calls that had changed each object when they made a recorded call. */
  private final Map<Object, Set<String>> marked = new IdentityHashMap<>();

  private final Map<Object, Held> held = new IdentityHashMap<>();

  private final Set<List<Object>> requests = new HashSet<>();
  private final List<ParameterChanges> duplicates = new ArrayList<>();

  /** LangChain4j waits for only one of several equal requests, so they must not delay a change. */
  void begin(ParameterChanges call, Object invocation, Object request) {
    if (invocation != null && !requests.add(List.of(invocation, request))) {
      duplicates.add(call);
    }
  }

  /** Writes now or later. Returns false if a running tool may lose or repeat a change. */
  boolean restore(Replayed replayed, Write write) throws IllegalAccessException {
    ParameterChanges call = replayed.call();
    Object target = replayed.target();
    for (String key : replayed.change().rivals()) {
      suspects
          .computeIfAbsent(key, unseen -> new IdentityHashMap<>())
          .putIfAbsent(target, replayed);
    }
    List<ParameterChanges> latest = writers.computeIfAbsent(target, unseen -> new ArrayList<>());
    latest.removeIf(other -> !other.isSibling(call));
    latest.add(call);
    if (replayed.change().rivals().stream()
        .anyMatch(marked.getOrDefault(target, Set.of())::contains)) {
      write.run();
      return false;
    }
    if (!holds(target)) {
      List<ParameterChanges> users = users(replayed);
      boolean contested = replayed.change().raced() && !users.isEmpty();
      if (!contested || !mayHold(replayed) || users.stream().noneMatch(call::isSibling)) {
        write.run();
        return !contested;
      }
      hold(replayed).touched =
          users.stream().anyMatch(user -> !same(user.graph.found(target), replayed.before()));
    }
    held.get(target).writes.add(write);
    return call.isSibling(held.get(target).first.call());
  }

  /** Takes back what the call may have changed earlier. Returns whether to read objects again. */
  boolean start(ParameterChanges call, String key) {
    for (Replayed doubt : suspects.getOrDefault(key, Map.of()).values()) {
      if (!call.isSibling(doubt.call()) || !takeBack(doubt)) {
        call.cannotRestore(doubt.change(), USE_TURNS);
      }
    }
    return !held.isEmpty()
        || writers.values().stream().anyMatch(calls -> calls.stream().anyMatch(call::overlaps));
  }

  private boolean takeBack(Replayed doubt) {
    if (holds(doubt.target())) {
      List<ParameterChanges> order = writers.get(doubt.target());
      return order.indexOf(held.get(doubt.target()).first.call()) <= order.indexOf(doubt.call());
    }
    if (!mayHold(doubt) || !users(doubt).isEmpty()) {
      return false;
    }
    Map<Object, Object> restored = doubt.now();
    if (!succeeds(() -> reset(doubt, doubt.before()))) {
      return false;
    }
    hold(doubt).writes.add(() -> reset(doubt, restored));
    return true;
  }

  private boolean mayHold(Replayed doubt) {
    return !LostChanges.allowed()
        && duplicates.stream().noneMatch(doubt.call()::isSibling)
        && !doubt.call().pass.made().containsKey(doubt.target())
        && writers.get(doubt.target()).contains(doubt.call());
  }

  private Held hold(Replayed first) {
    Held object = new Held(first);
    held.put(first.target(), object);
    // A tool may set a mark around a slow call and remove it before it returns.
    Thread.startVirtualThread(
        () -> {
          while (!object.released && !object.touched()) {
            LockSupport.parkNanos(WATCH_INTERVAL.toNanos());
          }
        });
    return object;
  }

  boolean holds(Object target) {
    return held.containsKey(target);
  }

  boolean touched(Object target) {
    return held.get(target).touched();
  }

  /** Notices the marks that a tool has set around a recorded call, however short it is. */
  void inspect(Collection<ParameterChanges> running) {
    for (ParameterChanges call : running) {
      if (Thread.currentThread().equals(call.worker)) {
        for (Object target : call.graph.unrecorded()) {
          marked.computeIfAbsent(target, unseen -> new HashSet<>()).add(call.callKey);
        }
      }
    }
    held.values().forEach(Held::touched);
  }

  /** Applies the changes that only this call still held back, or fails the run. */
  void finish(ParameterChanges call) {
    List<Change> lost = new ArrayList<>();
    for (Held object : List.copyOf(held.values())) {
      List<ParameterChanges> users = users(object.first);
      if (call.isSibling(object.first.call()) && users.stream().noneMatch(call::isSibling)) {
        held.remove(object.first.target());
        object.released = true;
        if (object.touched()
            || !users.isEmpty()
            || !object.writes.stream().allMatch(DoubtfulChanges::succeeds)) {
          lost.add(object.first.change());
        }
      }
    }
    lost.forEach(change -> call.cannotRestore(change, USE_TURNS));
  }

  /** The calls that are running their tool and can reach the object. */
  private static List<ParameterChanges> users(Replayed doubt) {
    return doubt.call().pass.running().stream()
        .filter(other -> other.callKey != null)
        .filter(other -> doubt.call().competesWith(other, doubt.change().parameter()))
        .filter(other -> other.graph.contains(doubt.target()))
        .toList();
  }

  private static void reset(Replayed doubt, Map<Object, Object> contents)
      throws IllegalAccessException {
    if (doubt.target() instanceof Map<?, ?> map) {
      map.clear();
    }
    boolean whole = doubt.target() instanceof Collection;
    Map<Object, Object> slots = whole ? contents : ChangeFinder.differing(doubt.now(), contents);
    if (whole || !slots.isEmpty()) {
      Slots.write(doubt.target(), slots);
    }
  }

  static boolean same(Map<Object, Object> old, Map<Object, Object> now) {
    return old.size() == now.size() && ChangeFinder.differing(old, now).isEmpty();
  }

  private static boolean succeeds(Write write) {
    try {
      write.run();
      return true;
    } catch (IllegalAccessException | RuntimeException unwritable) {
      return false;
    }
  }
}
