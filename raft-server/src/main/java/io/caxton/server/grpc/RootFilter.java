package io.caxton.server.grpc;

import io.caxton.server.error.RefusedException;
import io.caxton.state.queue.TaskReads;
import io.caxton.state.view.State;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskLineage;
import java.util.Optional;

/** Rejects a child as a filter's root. An empty result would suggest that it has no descendants. */
final class RootFilter {
  private RootFilter() {}

  static void check(State state, String fleet, TaskFilter filter) {
    String id = filter.getRootTaskId();
    Optional<String> root =
        id.isEmpty()
            ? Optional.empty()
            : TaskReads.lineage(state, fleet, id).map(TaskLineage::getRootTaskId);
    if (root.isPresent() && !root.get().equals(id)) {
      throw RefusedException.invalid(
          "filter.root_task_id",
          "\"%s\" is not a root; use its root \"%s\", or select its children by parent"
              .formatted(id, root.get()));
    }
  }
}
