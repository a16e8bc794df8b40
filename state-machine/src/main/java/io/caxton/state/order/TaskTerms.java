package io.caxton.state.order;

import io.caxton.state.hash.Hash64;
import io.caxton.v1.Label;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskLineage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The hashes under which files index a task for searches. They are stored, so they must not change.
 */
public final class TaskTerms {
  /** A task whose ancestors, if it has any, must be looked up. */
  private static final long UNLINKED = Hash64.of("", 'u');

  private static final long PAUSED = Hash64.of("", 'h');

  private TaskTerms() {}

  static long[] of(Task task) {
    LongStream.Builder terms = LongStream.builder();
    task.getLabelsList().forEach(each -> terms.add(label(each)));
    if (task.hasLineage()) {
      TaskLineage lineage = task.getLineage();
      terms.add(parent(lineage.getParentTaskId())).add(root(lineage.getRootTaskId()));
      lineage.getRootLabelsList().forEach(each -> terms.add(rootLabel(each)));
    } else if (!task.getParentRunId().isEmpty() || !task.getGroupId().isEmpty()) {
      terms.add(UNLINKED);
    }
    if (task.hasPause()) {
      terms.add(PAUSED);
    }
    waits(task).forEach(each -> terms.add(waiting(each)));
    return terms.build().toArray();
  }

  /** A matching task has at least one term from each of these sets. */
  public static List<long[]> of(TaskFilter filter) {
    List<long[]> sets = new ArrayList<>();
    filter.getLabelsList().forEach(each -> sets.add(new long[] {label(each)}));
    filter
        .getRootLabelsList()
        .forEach(each -> sets.add(new long[] {label(each), rootLabel(each), UNLINKED}));
    if (!filter.getParentTaskId().isEmpty()) {
      sets.add(new long[] {parent(filter.getParentTaskId()), UNLINKED});
    }
    if (!filter.getRootTaskId().isEmpty()) {
      sets.add(new long[] {root(filter.getRootTaskId()), UNLINKED});
    }
    if (!filter.getWaitsFor().isEmpty()) {
      sets.add(new long[] {waiting(filter.getWaitsFor())});
    }
    if (filter.getPausedOnly()) {
      sets.add(new long[] {PAUSED});
    }
    return sets;
  }

  /** The values of a filter's waits_for that select the task. */
  public static List<String> waits(Task task) {
    String what = task.getWaitsFor();
    return what.isEmpty() || TaskPhase.isFinished(task)
        ? List.of()
        : Stream.concat(Stream.of(what), task.getAlsoWaitsForList().stream())
            .flatMap(each -> Stream.of(each, each.split(" ", 2)[0]))
            .distinct()
            .toList();
  }

  private static long label(Label label) {
    return Hash64.of(label.getValue(), Hash64.of(label.getKey(), 'l'));
  }

  private static long rootLabel(Label label) {
    return Hash64.mix(label(label));
  }

  private static long parent(String id) {
    return Hash64.of(id, 'p');
  }

  private static long root(String id) {
    return Hash64.of(id, 'r');
  }

  private static long waiting(String what) {
    return Hash64.of(what, 'w');
  }
}
