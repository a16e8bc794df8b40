package io.caxton.client.durable;

import io.caxton.client.CaxtonClient;
import io.caxton.client.Tasks;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.TaskContext;
import io.caxton.v1.NewTask;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The ordering keys held by a run and by the callers that wait for it. Waiting for a new task with
 * one of these keys would deadlock.
 */
record HeldKeys(List<String> hashes) {
  private static final String LABEL = "caxton/held-keys";
  private static final int HASH_CHARACTERS = 15;

  /** As many as fit in a label. The nearest callers are kept. */
  private static final int HASHES_MAX = 16;

  private record Handler(String fleet, TaskContext task) {}

  /** Inherited by the threads of steps and effects, and emptied when the handler ends. */
  private static final ThreadLocal<AtomicReference<Handler>> CURRENT =
      new InheritableThreadLocal<>();

  static HeldKeys of(TaskContext task) {
    List<String> hashes = new ArrayList<>();
    if (!task.orderingKey().isEmpty()) {
      hashes.add(hash(task.queue(), task.orderingKey()));
    }
    AgentKey.label(task, LABEL).ifPresent(callers -> hashes.addAll(List.of(callers.split(","))));
    return new HeldKeys(hashes.stream().limit(HASHES_MAX).toList());
  }

  /** Runs a handler so that {@link #ofThisThread} finds its keys. */
  static <T> T during(CaxtonClient client, TaskContext task, Callable<T> handler) throws Exception {
    AtomicReference<Handler> current =
        new AtomicReference<>(new Handler(client.fleet().name(), task));
    CURRENT.set(current);
    try {
      return handler.call();
    } finally {
      current.set(null);
      CURRENT.remove();
    }
  }

  /** Ignores platform threads, because one that a handler started may belong to a shared pool. */
  static HeldKeys ofThisThread(CaxtonClient client) {
    return Optional.ofNullable(CURRENT.get())
        .map(AtomicReference::get)
        .filter(
            handler ->
                Thread.currentThread().isVirtual() && handler.fleet.equals(client.fleet().name()))
        .map(handler -> of(handler.task))
        .orElse(new HeldKeys(List.of()));
  }

  boolean blocks(NewTask.Builder task) {
    return holds(task.getQueue(), task.getOrderingKey());
  }

  /** Throws if the task cannot end first. Only a thread that holds keys reads the task. */
  void requireAwaitable(Supplier<Task> read) {
    if (hashes.isEmpty()) {
      return;
    }
    Task task = read.get();
    if (!Tasks.ended(task) && holds(task.getQueue(), task.getOrderingKey())) {
      throw deadlock("run " + task.getId());
    }
  }

  private boolean holds(String queue, String orderingKey) {
    return !hashes.isEmpty() && hashes.contains(hash(queue, orderingKey));
  }

  /** Prepares a task that the holder is about to wait for. */
  void passTo(NewTask.Builder task) {
    if (blocks(task)) {
      throw deadlock("a call to '" + task.getQueue() + "'");
    }
    if (!hashes.isEmpty()) {
      task.addLabelsBuilder().setKey(LABEL).setValue(String.join(",", hashes));
    }
  }

  static FinalFailure deadlock(String awaited) {
    return new FinalFailure(
        "waiting for "
            + awaited
            + " would deadlock, because this run or one of its callers holds the same key. Start"
            + " the call with run.startDetached and do not wait for it");
  }

  private static String hash(String queue, String orderingKey) {
    return AgentKey.sha256(queue + ' ' + orderingKey).substring(0, HASH_CHARACTERS);
  }
}
