package io.caxton.state.testing.history;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.run.ErasurePlan;
import io.caxton.state.view.State;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ErasedItem;
import io.caxton.v1.Question;
import io.caxton.v1.Task;
import io.caxton.v1.TaskChange;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/** Plays a slow leader, which deletes one item per command from plans that are out of date. */
public final class RandomErasures {
  private final Deque<ErasedItem> planned = new ArrayDeque<>();
  private long position;

  /** Prefers a finished task with an open question, because a sweep still has work to do for it. */
  public ChangeFoundTasks.Builder select(Random random, State state) {
    List<String> asking =
        state.fleet("").rows(FleetTable.QUESTIONS).values().stream()
            .filter(question -> question.getEndedPosition() == 0)
            .map(Question::getSubject)
            .toList();
    ChangeFoundTasks.Builder command = command(state.position());
    state.tasks("").values().stream()
        .sorted(Comparator.comparing(Task::getId))
        .filter(
            task ->
                (task.getFinishedWallMillis() != 0 && asking.contains(task.getId()))
                    || random.nextInt(300) == 0)
        .limit(1)
        .forEach(task -> command.addTaskIds(task.getId()).addStates(task.getState()));
    return command;
  }

  public boolean hasNext(State state) {
    if (planned.isEmpty()) {
      planned.addAll(ErasurePlan.next(state, ChangeTasksRequest.getDefaultInstance()).items());
      position = state.position();
    }
    return !planned.isEmpty();
  }

  public ChangeFoundTasks.Builder next() {
    return command(position).addRemains(planned.remove());
  }

  private static ChangeFoundTasks.Builder command(long position) {
    return ChangeFoundTasks.newBuilder()
        .setChange(TaskChange.TASK_CHANGE_ERASE)
        .setFoundPosition(position);
  }
}
