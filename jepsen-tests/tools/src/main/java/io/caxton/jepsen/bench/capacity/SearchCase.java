package io.caxton.jepsen.bench.capacity;

import io.caxton.v1.Label;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.util.List;
import java.util.function.Predicate;

/**
 * One filter over {@link RunTrees}.
 *
 * @param matches how many runs it selects; exact only if they fit on a page
 */
record SearchCase(String name, TaskFilter.Builder filter, int matches, Predicate<Task> selects) {
  /** The time filters divide the runs at {@code middle}, when a batch of roots was submitted. */
  static List<SearchCase> all(int roots, long middle) {
    Label customer = RunTrees.label("customer", 0);
    Label order = RunTrees.label("order", RunTrees.RARE);
    String rare = Contents.id(RunTrees.RARE);
    String queue = RunTrees.ORDERS.name();
    int ofCustomer = Math.ceilDiv(roots, RunTrees.CUSTOMERS);
    int tree = RunTrees.CHILDREN + 1;
    TaskState dead = TaskState.TASK_STATE_DEAD;
    Predicate<Task> isDead = task -> task.getState() == dead;
    return List.of(
        new SearchCase("all", by(), roots * tree, task -> true),
        new SearchCase(
            "function", by().setQueue(queue), roots, task -> task.getQueue().equals(queue)),
        new SearchCase(
            "state", by().addStates(dead), Math.ceilDiv(roots, RunTrees.FAILS_EVERY), isDead),
        new SearchCase("paused", by().setPausedOnly(true), 0, Task::hasPause),
        new SearchCase(
            "since",
            by().setSinceWallMillis(middle),
            roots,
            task -> task.getSubmittedWallMillis() >= middle),
        new SearchCase(
            "until",
            by().setUntilWallMillis(middle + 1),
            roots,
            task -> task.getSubmittedWallMillis() <= middle),
        new SearchCase(
            "ended_since",
            by().setEndedSinceWallMillis(middle),
            roots,
            task -> task.getFinishedWallMillis() >= middle),
        new SearchCase(
            "label",
            by().addLabels(customer),
            ofCustomer,
            task -> task.getLabelsList().contains(customer)),
        new SearchCase("rare_label", by().addLabels(order), 1, task -> task.getId().equals(rare)),
        new SearchCase(
            "root_label", by().addRootLabels(customer), ofCustomer * tree, inTreeOf(customer)),
        new SearchCase("rare_root_label", by().addRootLabels(order), tree, inTreeOf(order)),
        new SearchCase(
            "failed_of_customer",
            by().addRootLabels(customer).addStates(dead),
            ofCustomer,
            inTreeOf(customer).and(isDead)),
        new SearchCase(
            "parent",
            by().setParentTaskId(rare),
            RunTrees.CHILDREN,
            task -> task.getLineage().getParentTaskId().equals(rare)),
        new SearchCase(
            "root",
            by().setRootTaskId(rare),
            RunTrees.CHILDREN,
            task -> task.getLineage().getRootTaskId().equals(rare)),
        new SearchCase(
            "wait",
            by().setWaitsFor("question"),
            Math.ceilDiv(roots, 2),
            task -> task.getWaitsFor().startsWith("question ")),
        new SearchCase(
            "rare_wait", by().setWaitsFor("signal rare"), 1, task -> task.getId().equals(rare)));
  }

  private static TaskFilter.Builder by() {
    return TaskFilter.newBuilder();
  }

  private static Predicate<Task> inTreeOf(Label label) {
    return task ->
        (task.hasLineage() ? task.getLineage().getRootLabelsList() : task.getLabelsList())
            .contains(label);
  }
}
