package io.caxton.state.queue;

import io.caxton.state.order.TaskPhase;
import io.caxton.state.replica.Progress;
import io.caxton.v1.Charge;
import io.caxton.v1.Label;
import io.caxton.v1.NewTask;
import io.caxton.v1.Task;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/** Gives a task the options of its function that its caller has not set. */
public final class DeclaredOptions {
  /** The options are part of the queue's row, which is on the heap. */
  public static final int BYTES_MAX = 64 << 10;

  /** The fields that a caller can override with their default value. */
  public static final List<String> CLEARABLE =
      List.of(
          "attempt_timeout_millis",
          "start_timeout_millis",
          "total_timeout_millis",
          "delay_millis",
          "priority",
          "ordering_key",
          "fairness_key",
          "pause_on_failure");

  private DeclaredOptions() {}

  public static boolean canDeclare(String field) {
    return CLEARABLE.contains(field)
        || List.of("queue", "retry", "labels", "charges", "caps").contains(field);
  }

  /** Empty if the task needs no change. */
  static Optional<Task> apply(Progress now, QueueState queue, Task task) {
    if (task.getHasDeclaredOptions()
        || task.getAttempt() > 0
        || queue.versions.functions().isEmpty()) {
      return Optional.empty();
    }
    return queue.versions.functions().stream()
        .filter(function -> !queue.versions.isKeyed() || isFor(function, task))
        .findFirst()
        .map(function -> merge(now, function, task));
  }

  /** A call of a keyed agent that has no ordering key only forwards to a child that has one. */
  private static boolean isFor(NewTask function, Task task) {
    return function.getLabelsList().stream()
        .filter(label -> label.getKey().equals("method"))
        .allMatch(
            label -> task.getLabelsList().contains(label) && !task.getOrderingKey().isEmpty());
  }

  private static Task merge(Progress now, NewTask function, Task task) {
    Task.Builder merged = task.toBuilder().setHasDeclaredOptions(true).setRevision(now.position());
    Map<String, Charge> charges = new LinkedHashMap<>();
    Stream.concat(task.getChargesList().stream(), function.getChargesList().stream())
        .forEachOrdered(
            charge ->
                charges.merge(
                    charge.getKey() + ' ' + charge.getUnit(),
                    charge,
                    BinaryOperator.maxBy(Comparator.comparingLong(Charge::getAmount))));
    merged.clearCharges().addAllCharges(charges.values());
    if (TaskPhase.isCompensating(task)) {
      return merged.build();
    }
    function.getCapsList().stream()
        .filter(
            cap ->
                task.getCapsList().stream()
                    .noneMatch(own -> own.getAmount() > 0 && own.getUnit().equals(cap.getUnit())))
        .forEachOrdered(merged::addCaps);
    NewTask.Builder declared = function.toBuilder();
    task.getClearedOptionsList()
        .forEach(name -> declared.clearField(NewTask.getDescriptor().findFieldByName(name)));
    Map<String, Label> labels = new TreeMap<>();
    Stream.concat(declared.getLabelsList().stream(), task.getLabelsList().stream())
        .forEachOrdered(label -> labels.put(label.getKey(), label));
    Task.Builder defaults =
        Task.newBuilder()
            .setAttemptTimeoutMillis(declared.getAttemptTimeoutMillis())
            .setPriority(declared.getPriority())
            .setOrderingKey(declared.getOrderingKey())
            .setFairnessKey(declared.getFairnessKey())
            .setPauseOnFailure(declared.getPauseOnFailure());
    if (declared.hasRetry()) {
      defaults.setRetry(declared.getRetry());
    }
    long delay =
        task.getNotBeforeTick() != 0
            ? task.getNotBeforeTick() - now.tick()
            : Math.max(
                0,
                declared.getDelayMillis()
                    - Math.max(0, now.wallMillis() - task.getSubmittedWallMillis()));
    if (delay > 0 && task.getNotBeforeTick() == 0 && task.getDueWallMillis() == 0) {
      merged
          .setNotBeforeTick(now.tick() + delay)
          .setStartByTick(task.getStartByTick() == 0 ? 0 : task.getStartByTick() + delay);
    }
    TimeOuts.begin(
        defaults,
        declared.getStartTimeoutMillis(),
        declared.getTotalTimeoutMillis(),
        delay,
        now.tick());
    if (TaskPhase.awaitsDueTime(task)) {
      defaults.clearStartByTick();
    }
    return defaults.mergeFrom(merged.clearLabels().addAllLabels(labels.values()).build()).build();
  }
}
