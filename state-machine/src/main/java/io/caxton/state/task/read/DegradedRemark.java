package io.caxton.state.task.read;

import io.caxton.state.view.State;
import io.caxton.v1.Criticality;
import io.caxton.v1.Degradation;
import io.caxton.v1.Queue;
import io.caxton.v1.Task;
import io.caxton.v1.TaskRemark;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Says why a task waits for the cluster to have room again. */
final class DegradedRemark {
  private DegradedRemark() {}

  static Optional<TaskRemark> of(State state, String fleet, Task task, Queue queue) {
    Degradation degradation = state.header().getDegradation();
    boolean lowQueue = queue.getCriticality() == Criticality.CRITICALITY_LOW;
    if (degradation.getCause().isEmpty() || !(lowQueue || onlyLowAgents(state, fleet, task))) {
      return Optional.empty();
    }
    return Optional.of(
        TaskRemark.newBuilder()
            .setKind(TaskRemark.Kind.KIND_DEGRADED)
            .setText(
                String.format(
                    Locale.ROOT,
                    "%s low criticality, and the cluster has been holding back such work because of"
                        + " %s for %d s. The task continues automatically when the cluster"
                        + " recovers.",
                    lowQueue ? "The task's queue has" : "All agents that could run the task have",
                    degradation.getCause(),
                    Math.max(0, state.wallMillis() - degradation.getSinceWallMillis()) / 1_000))
            .build());
  }

  private static boolean onlyLowAgents(State state, String fleet, Task task) {
    List<String> able = TaskExplanation.able(state, fleet, task.getCapability());
    return !able.isEmpty()
        && able.stream()
            .allMatch(
                id -> state.agents(fleet).get(id).getCriticality() == Criticality.CRITICALITY_LOW);
  }
}
