package io.caxton.client.agent.effect;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import io.caxton.client.CaxtonException;
import io.caxton.client.QuotaExceeded;
import io.caxton.v1.AwaitOutcomes;
import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunOutcomes;
import io.caxton.v1.RunResult;
import io.caxton.v1.Suspend;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Tells the cluster what a handler starts and waits for, with one request at a time. Except for
 * {@link #send} and {@link #receive}, its methods need the invocation's lock.
 */
final class Exchange {
  private static final int ITEMS_MAX = 1_000;
  private static final int BYTES_MAX = 1 << 20;

  /** The cluster settles children and questions whether or not they are listed. */
  private static final int EAGER_LISTED_MAX = 32;

  private static final int SLEEPS_LISTED_MAX = 256;

  private record Queued(RunItem item, CompletableFuture<Void> written) {}

  boolean inFlight;

  /** The cluster may not know what the handler waits for. */
  boolean stale;

  /** The cluster could give a signal to a wait that the handler has left. */
  boolean withdrawn;

  /** The outcomes that the cluster itself has recorded are known up to this number. */
  int through;

  /** Completes when everything that was queued so far has been written. */
  CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

  /** Present while a quota rejects the first queued item. */
  Optional<TryPauses.Pause> stall = Optional.empty();

  /** Is completed and replaced when items that waited for a budget or a person may succeed. */
  volatile CompletableFuture<Void> unblocked = new CompletableFuture<>();

  /** What those items wait for. */
  final Multiset<String> blocked = HashMultiset.create();

  private final Invocation live;
  private final Deque<Queued> queued = new ArrayDeque<>();
  private final Multiset<String> unwritten = HashMultiset.create();
  private final Multiset<String> lazy = LinkedHashMultiset.create();
  private final Multiset<String> eager = LinkedHashMultiset.create();

  private Set<String> lastListed = Set.of();

  /** After a rejection, a single item is sent to learn its exception. */
  private boolean singly;

  Exchange(Invocation live) {
    this.live = live;
  }

  void queue(RunItem.Builder item) {
    written = new CompletableFuture<>();
    queued.add(new Queued(item.build(), written));
    unwritten.add(item.getKey());
  }

  void discard() {
    unwritten.clear();
    while (!queued.isEmpty()) {
      queued.remove().written.complete(null);
    }
  }

  boolean isQueued(String key) {
    return unwritten.contains(key);
  }

  boolean hasItems() {
    stall = stall.filter(pause -> pause.leftMillis() > 0);
    return !queued.isEmpty() && stall.isEmpty();
  }

  /** Counts a waiter in (1) or out (-1). */
  void watch(Operation operation, int change) {
    if (operation.isLocal()) {
      return;
    }
    boolean isEager =
        operation.kind == EntryKind.ENTRY_KIND_CHILD
            || operation.kind == EntryKind.ENTRY_KIND_QUESTION;
    Multiset<String> waiters = isEager ? eager : lazy;
    waiters.setCount(operation.key, waiters.count(operation.key) + change);
    if (isQueued(operation.key) || isOpen(operation.key)) {
      stale = true;
      withdrawn |=
          !isEager
              && operation.kind != EntryKind.ENTRY_KIND_SLEEP
              && !lazy.contains(operation.key)
              && lastListed.contains(operation.key);
    }
  }

  private boolean isOpen(String key) {
    return live.history.find(key).filter(entry -> !History.isSettled(entry)).isPresent();
  }

  boolean isWaiting() {
    return !lazy.isEmpty() || !eager.isEmpty() || !blocked.isEmpty();
  }

  /** Returns what the handler waits for, if the entry with the key {@code starting} exists. */
  AwaitOutcomes.Builder awaits(String starting) {
    Predicate<String> open = key -> key.equals(starting) || isOpen(key);
    List<String> listed =
        eager.elementSet().stream()
            .filter(open)
            .limit(live.journal.log.isOlder() ? Integer.MAX_VALUE : EAGER_LISTED_MAX)
            .toList();
    return unlisted()
        .addAllKeys(earliest(lazy.elementSet().stream().filter(open).toList()))
        .addAllKeys(listed)
        .setMore(listed.size() == EAGER_LISTED_MAX);
  }

  /** Omits the sleeps that cannot end first. */
  private Set<String> earliest(List<String> keys) {
    Set<String> listed = new LinkedHashSet<>(keys);
    keys.stream()
        .flatMap(key -> live.history.find(key).stream())
        .filter(entry -> entry.getKind() == EntryKind.ENTRY_KIND_SLEEP)
        .sorted(Comparator.comparingLong(RecordedEffect::getDueWallMillis))
        .skip(SLEEPS_LISTED_MAX)
        .forEach(later -> listed.remove(later.getKey()));
    return listed;
  }

  private AwaitOutcomes.Builder unlisted() {
    return AwaitOutcomes.newBuilder().setSeen(live.history.seen).setBlocked(!blocked.isEmpty());
  }

  static boolean canWake(AwaitOutcomes.Builder awaits, Suspend terms) {
    return awaits.getKeysCount() > 0 || awaits.getBlocked() || terms.getWakeMillis() > 0;
  }

  /** Returns the next request. A single item also carries the wait, which saves a write. */
  List<RunItem> take(boolean listed, Optional<Suspend> suspend) {
    inFlight = true;
    List<RunItem> items = new ArrayList<>();
    int bytes = 0;
    for (Queued next : queued) {
      bytes += next.item.getSerializedSize();
      if (stall.isPresent()
          || (!items.isEmpty() && (singly || bytes > BYTES_MAX || items.size() == ITEMS_MAX))) {
        break;
      }
      items.add(next.item);
    }
    if (!items.isEmpty() && (!listed || queued.size() > 1 || items.getFirst().hasSpending())) {
      return List.copyOf(items);
    }
    RunItem.Builder item = items.isEmpty() ? RunItem.newBuilder() : items.getFirst().toBuilder();
    AwaitOutcomes.Builder awaits = listed ? awaits(item.getKey()) : unlisted();
    stale = !listed && isWaiting();
    withdrawn = false;
    lastListed = Set.copyOf(awaits.getKeysList());
    if (suspend.isPresent() && canWake(awaits, suspend.get())) {
      awaits.setSuspend(suspend.get());
      live.journal.held = new CompletableFuture<>();
    }
    return List.of(item.setAwaits(awaits).build());
  }

  /** Returns whether the run is now suspended. */
  boolean send(List<RunItem> items) {
    RunItem first = items.getFirst();
    try {
      List<RunResult> accepted =
          items.size() == 1
              ? List.of(live.journal.send(first.toBuilder()))
              : live.journal.sendInOrder(items);
      singly = accepted.size() < items.size();
      if (accepted.isEmpty()) {
        return false;
      }
      RunOutcomes outcomes = accepted.getLast().getOutcomes();
      receive(
          outcomes,
          first.getActionCase() == RunItem.ActionCase.ACTION_NOT_SET ? List.of() : accepted,
          first.hasAwaits());
      return outcomes.getSuspended();
    } catch (QuotaExceeded full) {
      synchronized (live.lock) {
        stall = Optional.of(TryPauses.Pause.after(full, 0));
        stale = true;
      }
      return false;
    } catch (CaxtonException rejected) {
      throw Results.explained(first.getKey(), rejected);
    }
  }

  void receive(RunOutcomes outcomes, List<RunResult> accepted, boolean awaited) {
    Map<String, RecordedEffect> entries = new LinkedHashMap<>();
    accepted.forEach(result -> entries.put(result.getEffect().getKey(), result.getEffect()));
    entries.remove("");
    for (RecordedEffect entry : outcomes.getEntriesList()) {
      if (entries.containsKey(entry.getKey())
          || live.history
              .settled(entry.getKey())
              .filter(known -> known.getOutcome() >= entry.getOutcome())
              .isEmpty()) {
        entries.put(entry.getKey(), entry);
      }
    }
    live.journal
        .read(
            entries.values().stream()
                .filter(entry -> entry.getTruncated() && History.isSettled(entry))
                .map(RecordedEffect::getKey)
                .toList())
        .forEach(entry -> entries.put(entry.getKey(), entry));
    synchronized (live.lock) {
      List<Queued> done = accepted.stream().map(result -> queued.remove()).toList();
      done.forEach(each -> unwritten.remove(each.item.getKey()));
      entries.values().forEach(live.scheduler::learn);
      through = Math.max(through, outcomes.getThrough());
      stale |= outcomes.getEntriesCount() > 0 || !awaited;
      if (outcomes.getUnblocked()) {
        CompletableFuture<Void> before = unblocked;
        unblocked = new CompletableFuture<>();
        before.complete(null);
      }
      done.forEach(each -> each.written.complete(null));
    }
  }
}
