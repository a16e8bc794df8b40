package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.caxton.state.deadletter.ChangeableTasks;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.table.Keyed;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.Command;
import io.caxton.v1.CompleteTasksRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.Grant;
import io.caxton.v1.Label;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewTask;
import io.caxton.v1.Task;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;

/** Erases tasks as the leader does, and checks that other trees stay unchanged. */
abstract class ErasureFixture extends RunFixture {

  @Override
  @BeforeEach
  void grantTask() {
    replica.raiseLevel(FeatureLevel.SAFEGUARDS - 1);
    agent = replica.register("worker");
    putBudget(tokens("all", 1_000_000));
  }

  static NewGroup.Builder group(int size) {
    return NewGroup.newBuilder()
        .addAllTasks(Collections.nCopies(size, NewTask.newBuilder().setQueue("children").build()));
  }

  static TaskFilter.Builder id(String id) {
    return TaskFilter.newBuilder().setTaskId(id);
  }

  List<String> erase(TaskFilter.Builder filter) {
    return erase(filter, "", () -> {});
  }

  /**
   * Plays the leader, whose plans are out of date when they are applied. Returns the parents that
   * keep a copy.
   */
  List<String> erase(TaskFilter.Builder filter, String marker, Runnable meanwhile) {
    ChangeTasksRequest request =
        ChangeTasksRequest.newBuilder()
            .setChange(TaskChange.TASK_CHANGE_ERASE)
            .setFilter(filter)
            .build();
    List<String> ids =
        ChangeableTasks.list(replica.machine.freeze(), request, Keyed.START)
            .map(row -> row.item().getId())
            .toList();
    apply(found().addAllStates(ChangeableTasks.states(request)).addAllTaskIds(ids), marker);
    List<String> keptBy = new ArrayList<>();
    for (int round = 0; round < 1_000; round++) {
      ErasurePlan plan = ErasurePlan.next(replica.machine.freeze(), request);
      keptBy.addAll(plan.keptBy());
      ChangeFoundTasks.Builder command =
          found().addAllRemains(plan.items()).addAllErasures(plan.erasures());
      meanwhile.run();
      if (command.getRemainsCount() == 0) {
        return keptBy;
      }
      apply(command, marker);
      replica.pass(1);
    }
    throw new AssertionError("the erasure does not end");
  }

  ChangeFoundTasks.Builder found() {
    return ChangeFoundTasks.newBuilder()
        .setChange(TaskChange.TASK_CHANGE_ERASE)
        .setFoundPosition(replica.machine.position());
  }

  void apply(ChangeFoundTasks.Builder command, String marker) {
    Predicate<String> others = row -> row.contains("mark-") && !row.contains(marker);
    Set<String> before = rows(others);
    Set<String> tasks = Set.copyOf(fleet().rows(FleetTable.TASKS).keySet());
    replica.reply(Command.newBuilder().setChangeFoundTasks(command));
    assertThat(rows(others)).isEqualTo(before);
    assertThat(fleet().rows(FleetTable.TASKS).keySet()).as("no cleanup starts").isSubsetOf(tasks);
  }

  Set<String> rows(Predicate<String> wanted) {
    FleetView fleet = fleet();
    return FleetTable.ALL.stream()
        .flatMap(
            table ->
                fleet.rows(table).entrySet().stream()
                    .map(row -> table.name() + ' ' + row.getKey() + ' ' + text(row.getValue())))
        .filter(wanted)
        .collect(Collectors.toSet());
  }

  void purge(Task task) {
    replica.apply(
        TestReplica.command(
            ChangeFoundTasks.newBuilder()
                .setChange(TaskChange.TASK_CHANGE_PURGE)
                .addStates(task.getState())
                .addTaskIds(task.getId())));
  }

  void complete(Grant running, Completion.Builder completion) {
    replica.apply(
        TestReplica.command(
            CompleteTasksRequest.newBuilder()
                .setAgentId(agent.getId())
                .setEpoch(agent.getEpoch())
                .addCompletions(
                    completion.setTaskId(running.getTaskId()).setFence(running.getFence()))));
  }

  static Label label(String marker) {
    return Label.newBuilder().setKey("customer").setValue(marker).build();
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  static String text(MessageLite row) {
    return row.toByteString().toString(StandardCharsets.ISO_8859_1);
  }
}
