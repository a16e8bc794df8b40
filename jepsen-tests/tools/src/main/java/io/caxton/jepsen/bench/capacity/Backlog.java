package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;

import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** Fills one queue with numbered tasks, and verifies them as they are granted. */
final class Backlog {
  private final Load load;
  private final TaskQueue queue;
  private final int size;
  private final TaskMix mix;
  private final long[] batchPositions;
  private int attempt;

  Backlog(Load load, String name, int size, TaskMix mix) {
    this.load = load;
    queue = new TaskQueue(name);
    this.size = size;
    this.mix = mix;
    batchPositions = new long[Math.ceilDiv(size, CapacityCaller.BATCH_MAX)];
  }

  void submit(UnaryOperator<NewTask.Builder> timer) {
    queue.create(load.newCaller());
    load.run(
        queue.name() + " tasks submitted",
        size,
        CapacityCaller.BATCH_MAX,
        Load.BATCH_CALLERS,
        (caller, from, to) ->
            batchPositions[from / CapacityCaller.BATCH_MAX] =
                queue.submit(caller, from, to, number -> timer.apply(mix.task(number))));
  }

  /** Uses a single caller, so that the retries keep the order of submission. */
  void failAll(long delayMillis) {
    claimAll("failed once", 1, (caller, grants) -> queue.fail(caller, grants, delayMillis));
  }

  void completeAll() {
    queue.verifyTotals(load.newCaller(), size, 0);
    claimAll("completed", Load.BATCH_CALLERS, queue::complete);
    queue.verifyTotals(load.newCaller(), 0, size);
  }

  long notDue(CapacityCaller caller) {
    return queue.totals(caller).getDelayedTasks();
  }

  void awaitDue(long expectedMillis) {
    CapacityCaller caller = load.newCaller();
    Load.awaitZero(queue.name() + " tasks due", expectedMillis, () -> notDue(caller));
  }

  private void claimAll(
      String outcome, int callers, BiConsumer<CapacityCaller, List<Grant>> finish) {
    attempt++;
    Claims claims = new Claims();
    load.run(
        queue.name() + " tasks " + outcome,
        size,
        CapacityCaller.BATCH_MAX,
        callers,
        (caller, from, to) -> {
          int left = to - from;
          while (left > 0) {
            List<Grant> grants = claims.next(caller, left);
            finish.accept(caller, grants);
            left -= grants.size();
          }
        });
    claims.granted.verifyComplete();
  }

  /** Makes one claim at a time, so that their order is known. Completions overlap with them. */
  private final class Claims {
    private final ReentrantLock lock = new ReentrantLock();
    private final Checklist granted = new Checklist(queue.name() + " task", size);
    private final GrantOrder order = new GrantOrder(batchPositions, 1 + mix.sharedKeys());

    List<Grant> next(CapacityCaller caller, int tasksMax) {
      lock.lock();
      try {
        List<Grant> grants = queue.claim(caller, tasksMax);
        BitSet lanes = new BitSet();
        grants.forEach(grant -> check(grant, lanes));
        return grants;
      } finally {
        lock.unlock();
      }
    }

    private void check(Grant grant, BitSet lanesInClaim) {
      String id = grant.getTaskId();
      int number = Contents.number(grant.getPayload(), mix.payloadBytes());
      granted.mark(number);
      int lane = mix.lane(number);
      order.granted(number, lane);
      verify(
          lane == 0 || !lanesInClaim.get(lane),
          "task %s shares its ordering key with a running task",
          id);
      lanesInClaim.set(lane);
      verify(grant.getAttempt() == attempt, "task %s is in attempt %d", id, grant.getAttempt());
      verify(
          !mix.hasChosenId(number) || id.equals(Contents.id(number)),
          "task %s has another task's payload",
          id);
    }
  }
}
