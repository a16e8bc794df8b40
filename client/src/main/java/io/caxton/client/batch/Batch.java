package io.caxton.client.batch;

import io.caxton.client.call.Answer;
import io.caxton.client.call.Mutation;
import io.caxton.client.failure.CallFailure;
import io.caxton.v1.ErrorReason;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** The items of one wire call, in order. */
final class Batch<I, Q, R, V> implements Answer<R> {
  private final Batcher<I, Q, R, V> batcher;
  private final List<BatchItem<I, V>> items;

  Batch(Batcher<I, Q, R, V> batcher, List<BatchItem<I, V>> items) {
    this.batcher = batcher;
    this.items = items;
  }

  int size() {
    return items.size();
  }

  void start() {
    BatchKind<I, Q, R, V> kind = batcher.kind();
    new Mutation<>(
            batcher.calls(),
            kind.method(),
            call -> kind.request().apply(call, items),
            this,
            0,
            items.getLast().deadlineNanos)
        .start();
  }

  @Override
  public void answered(R response) {
    batcher.heed(response);
    batcher.settle(this, items.size(), () -> settleAll(response));
  }

  private void settleAll(R response) {
    BatchKind.Results<I, R, V> results = batcher.kind().results();
    for (int i = 0; i < items.size(); i++) {
      try {
        BatchItem<I, V> item = items.get(i);
        results.settle(response, i, item).ifPresent(refusal -> fail(item, CallFailure.of(refusal)));
      } catch (IndexOutOfBoundsException missing) {
        fail(
            items.get(i),
            CallFailure.refused(
                ErrorReason.INTERNAL, "the server's response has no result for this item"));
      }
    }
  }

  private void fail(BatchItem<I, V> item, CallFailure failure) {
    item.completeExceptionally(batcher.calls().exception(failure));
  }

  @Override
  public void failed(CallFailure failure) {
    BitSet named = named(failure);
    List<BatchItem<I, V>> others = new ArrayList<>();
    List<BatchItem<I, V>> blamed = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      (named.isEmpty() || named.get(i) ? blamed : others).add(items.get(i));
    }
    batcher.calls().backlog().leave(blamed.size());
    try {
      batcher.calls().complete(() -> blamed.forEach(item -> fail(item, failure)));
    } finally {
      batcher.ended(this, others.isEmpty());
      if (!others.isEmpty()) {
        // The refused call was not executed, so the others go again, under another sequence.
        batcher.send(new Batch<>(batcher, others));
      }
    }
  }

  /** The items that the refusal names, empty if it concerns them all. */
  private BitSet named(CallFailure failure) {
    BitSet named = new BitSet();
    if (failure.definite()
        && (failure.reason() == ErrorReason.INVALID_ARGUMENT
            || failure.reason() == ErrorReason.UNSUPPORTED)) {
      String start = batcher.kind().itemsField() + "[";
      for (CallFailure.Violation violation : failure.violations()) {
        index(violation.field(), start, named);
      }
    }
    return named;
  }

  private void index(String field, String start, BitSet named) {
    int end = field.indexOf(']');
    if (!field.startsWith(start) || end < 0) {
      return;
    }
    try {
      int index = Integer.parseInt(field.substring(start.length(), end));
      if (index >= 0 && index < items.size()) {
        named.set(index);
      }
    } catch (NumberFormatException notAnIndex) {
      // It names no item, so it concerns them all.
    }
  }

  /** A call waits for its newest item; the older ones are answered when their own time is over. */
  void failOverdue(long nowNanos) {
    for (BatchItem<I, V> item : items) {
      if (nowNanos - item.deadlineNanos < 0) {
        return;
      }
      fail(
          item,
          CallFailure.of(
              CallFailure.Cause.TIMEOUT,
              false,
              "no response before the timeout; the request is still in flight"));
    }
  }
}
