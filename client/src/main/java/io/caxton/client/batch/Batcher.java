package io.caxton.client.batch;

import io.caxton.client.call.Calls;
import io.caxton.client.failure.CallFailure;
import io.caxton.client.node.ClientConfig;
import io.caxton.client.quota.QuotaRetry;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.SubmitTasksResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Carries single items of many callers in few wire calls. An item leaves at once while no call is
 * under way, or a little later if others can be expected ({@link Linger}); otherwise it waits and
 * leaves with all others that came meanwhile: when the call is answered, or earlier, beside it,
 * when those that wait {@link #areWorthACall} and fewer than {@code callsInFlight} calls are under
 * way. A call costs the cluster the same with one item or many, and few calls at a time leave the
 * processors time for what is in a hurry. No thread of its own: whoever brings an item, the network
 * thread that brought an answer, or the client's timer sends the next call.
 */
public final class Batcher<I, Q, R, V> implements Calls.Ticked {
  /** So many share what a further call costs, and then it is worth more than it takes away. */
  static final int ITEMS_WORTH_A_CALL = 16;

  private final Calls calls;
  private final BatchKind<I, Q, R, V> kind;
  private final int callsMax;
  private final int itemsMax;
  private final int itemsWorthACall;

  /** How many items the last answer advised a call to have at most. */
  private volatile int itemsAdvised = Integer.MAX_VALUE;

  /** Items in reverse order of arrival; callers push, the drainer takes all. */
  private final AtomicReference<BatchItem<I, V>> arrived = new AtomicReference<>();

  /** Items that have not left yet: above zero before the item can be seen, never too low. */
  private final AtomicInteger waiting = new AtomicInteger();

  private final AtomicInteger callsInFlight = new AtomicInteger();
  private final AtomicInteger itemsInFlight = new AtomicInteger();

  private final Linger linger;

  /** The timer will drain, so that what lingers leaves without it. */
  private final AtomicBoolean alarmed = new AtomicBoolean();

  /** Above zero while somebody drains: only that thread touches {@link #first}. */
  private final AtomicInteger drains = new AtomicInteger();

  /** Items in order of arrival that have left {@link #arrived}; owned by the drainer. */
  private BatchItem<I, V> first;

  private final Set<Batch<I, Q, R, V>> batches = ConcurrentHashMap.newKeySet();

  public Batcher(Calls calls, BatchKind<I, Q, R, V> kind) {
    this(calls, kind, ITEMS_WORTH_A_CALL);
  }

  /** For items that come in bursts, and whose caller waits for the last one anyway. */
  public Batcher(Calls calls, BatchKind<I, Q, R, V> kind, int itemsWorthACall) {
    this(calls, kind, itemsWorthACall, ClientConfig.ITEMS_MAX);
  }

  Batcher(Calls calls, BatchKind<I, Q, R, V> kind, int itemsWorthACall, int itemsPerCallMax) {
    this.itemsWorthACall = itemsWorthACall;
    this.calls = calls;
    this.kind = kind;
    linger = new Linger(calls.timer()::nanoTime);
    boolean gather = calls.config().gather();
    callsMax = gather ? calls.config().callsInFlight() : Integer.MAX_VALUE;
    itemsMax = gather ? itemsPerCallMax : 1;
  }

  Calls calls() {
    return calls;
  }

  BatchKind<I, Q, R, V> kind() {
    return kind;
  }

  /** An overloaded cluster asks for small calls of what has to give way. */
  void heed(R response) {
    if (response instanceof SubmitTasksResponse submitted) {
      itemsAdvised =
          submitted.getTasksAdvised() > 0 ? submitted.getTasksAdvised() : Integer.MAX_VALUE;
    }
  }

  /** Takes an item; its future completes with its own result, whatever befalls the others. */
  public CompletableFuture<V> offer(I content) {
    return QuotaRetry.call(() -> enqueue(content));
  }

  private CompletableFuture<V> enqueue(I content) {
    int bytes = kind.bytes().applyAsInt(content);
    BatchItem<I, V> item = new BatchItem<>(content, bytes, calls.deadlineNanos(0));
    if (calls.closed()) {
      return refused(
          item, CallFailure.of(CallFailure.Cause.CONNECTION, true, "the client was closed"));
    }
    if (bytes > ClientConfig.CALL_BYTES_MAX) {
      return refused(
          item,
          CallFailure.refused(
              ErrorReason.INVALID_ARGUMENT,
              kind.itemsField() + "[0]",
              "has " + bytes + " bytes, but the limit is " + ClientConfig.CALL_BYTES_MAX));
    }
    Optional<CallFailure> full = calls.backlog().enter();
    if (full.isPresent()) {
      return refused(item, full.get());
    }
    waiting.getAndIncrement();
    push(item);
    if (mayCall()) {
      drain();
    }
    return item;
  }

  private CompletableFuture<V> refused(BatchItem<I, V> item, CallFailure failure) {
    item.completeExceptionally(calls.exception(failure));
    return item;
  }

  private boolean mayCall() {
    int underWay = callsInFlight.get();
    int items = waiting.get();
    return (underWay < callsMax && areWorthACall(items)) || (underWay == 0 && !lingers(items));
  }

  /**
   * A small call beside a large one would go round on its own for as long as its callers bring new
   * items. So it waits for the large one, unless the cluster holds that back.
   */
  private boolean areWorthACall(int items) {
    return items >= itemsMax
        || (items >= itemsWorthACall && (items >= itemsInFlight.get() / 2 || linger.isLongAgo()));
  }

  private boolean lingers(int items) {
    long nanos = items == 0 ? 0 : linger.waitNanos(items);
    if (nanos <= 0) {
      return false;
    }
    if (alarmed.compareAndSet(false, true)) {
      calls.busy().add(this);
      calls.later(nanos, this::alarm);
    }
    return true;
  }

  private void alarm() {
    alarmed.set(false);
    drain();
  }

  private void push(BatchItem<I, V> item) {
    BatchItem<I, V> newest;
    do {
      newest = arrived.get();
      item.next = newest;
    } while (!arrived.compareAndSet(newest, item));
  }

  /** Sends calls while there are items and free calls. A drain that runs already does it for us. */
  private void drain() {
    if (drains.getAndIncrement() == 0) {
      drainAll();
    }
  }

  private void drainAll() {
    int seen = 1;
    do {
      while (mayCall() && hasItems()) {
        send();
      }
      seen = drains.addAndGet(-seen);
    } while (seen != 0);
  }

  private boolean hasItems() {
    if (first == null) {
      BatchItem<I, V> newest = arrived.getAndSet(null);
      while (newest != null) {
        BatchItem<I, V> older = newest.next;
        newest.next = first;
        first = newest;
        newest = older;
      }
    }
    return first != null;
  }

  private void send() {
    List<BatchItem<I, V>> items = new ArrayList<>();
    int bytes = 0;
    int taken = 0;
    int dropped = 0;
    while (hasItems() && items.size() < Math.min(itemsMax, itemsAdvised)) {
      BatchItem<I, V> item = first;
      if (!items.isEmpty() && bytes + item.bytes > ClientConfig.BATCH_BYTES_MAX) {
        break;
      }
      first = item.next;
      item.next = null;
      taken++;
      if (item.isDone()) {
        dropped++; // Cancelled by its caller, or timed out, while it waited.
      } else {
        items.add(item);
        bytes += item.bytes;
      }
    }
    waiting.getAndAdd(-taken);
    if (dropped > 0) {
      calls.backlog().leave(dropped);
    }
    if (!items.isEmpty()) {
      callsInFlight.getAndIncrement();
      linger.left(items.size());
      send(new Batch<>(this, items));
    }
  }

  /** In the place of a call that is counted already. */
  void send(Batch<I, Q, R, V> batch) {
    batches.add(batch);
    itemsInFlight.addAndGet(batch.size());
    calls.busy().add(this);
    batch.start();
  }

  /** A batch is over; its call is free if nothing of it goes on. */
  void ended(Batch<I, Q, R, V> batch, boolean callFree) {
    batches.remove(batch);
    itemsInFlight.addAndGet(-batch.size());
    if (callFree) {
      callsInFlight.getAndDecrement();
      drain();
    }
  }

  /**
   * Runs the completions of an answer. What depends on them often brings new items: those wait
   * until all are completed, and then leave together.
   */
  void settle(Batch<I, Q, R, V> batch, int settled, Runnable completions) {
    boolean drainer = drains.getAndIncrement() == 0;
    // First make room: who sees an answer may count on it.
    calls.backlog().leave(settled);
    try {
      calls.complete(completions);
    } finally {
      ended(batch, true);
      if (drainer) {
        drainAll();
      }
    }
  }

  /** Fails what is overdue, waiting or sent; called by the timer while calls are under way. */
  @Override
  public void tick(long nowNanos) {
    for (Batch<I, Q, R, V> batch : batches) {
      batch.failOverdue(nowNanos);
    }
    failOverdueWaiting(nowNanos);
    if (isIdle()) {
      calls.busy().remove(this);
      if (!isIdle()) {
        calls.busy().add(this);
      }
    }
  }

  private boolean isIdle() {
    return batches.isEmpty() && !alarmed.get();
  }

  /** Only while nobody drains; whoever drains sends these items anyway, or the next tick looks. */
  private void failOverdueWaiting(long nowNanos) {
    if (!drains.compareAndSet(0, 1)) {
      return;
    }
    hasItems();
    for (BatchItem<I, V> item = first; item != null; item = item.next) {
      if (nowNanos - item.deadlineNanos < 0 && !calls.closed()) {
        break;
      }
      refused(
          item,
          CallFailure.of(
              CallFailure.Cause.TIMEOUT,
              true,
              "not sent: timed out waiting for earlier requests to finish"));
    }
    drainAll();
  }
}
