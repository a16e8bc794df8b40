package io.caxton.server.grpc.call;

import io.caxton.state.view.State;
import io.caxton.v1.Command;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.Extension;
import io.caxton.v1.Failure;
import io.caxton.v1.RunItem;
import io.caxton.v1.TaskFence;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the content of a deleted task's writes out of a scrubbed log. A call can return long after
 * its run was erased. Its write is rejected whatever it holds, but the log also stores rejected
 * commands.
 *
 * @param scrubPosition where the latest scrub was requested, or 0
 */
public record LateWrites(LongSupplier scrubPosition, Supplier<State> newest) {
  /** Keeps the fingerprint and the order of the items, so a retry is still recognized. */
  Command withoutErasedContent(Command command) {
    if (scrubPosition.getAsLong() == 0) {
      return command;
    }
    Command.Builder copy = command.toBuilder();
    switch (command.getRequestCase()) {
      case ADVANCE_RUNS ->
          forEach(
              command.getAdvanceRuns().getItemsList(),
              item ->
                  !item.hasResume()
                      && !item.hasMessage()
                      && isGone(
                          command.getAdvanceRuns().getFleet(), item.getTaskId(), item.getFence()),
              (item, i) ->
                  copy.getAdvanceRunsBuilder()
                      .setItems(
                          i,
                          RunItem.newBuilder()
                              .setTaskId(item.getTaskId())
                              .setFence(item.getFence())));
      case COMPLETE_TASKS ->
          forEach(
              command.getCompleteTasks().getCompletionsList(),
              item ->
                  isGone(command.getCompleteTasks().getFleet(), item.getTaskId(), item.getFence()),
              (item, i) ->
                  copy.getCompleteTasksBuilder()
                      .setCompletions(
                          i,
                          Completion.newBuilder()
                              .setTaskId(item.getTaskId())
                              .setFence(item.getFence())));
      case FAIL_TASKS ->
          forEach(
              command.getFailTasks().getFailuresList(),
              item -> isGone(command.getFailTasks().getFleet(), item.getTaskId(), item.getFence()),
              (item, i) ->
                  copy.getFailTasksBuilder()
                      .setFailures(
                          i,
                          Failure.newBuilder()
                              .setTaskId(item.getTaskId())
                              .setFence(item.getFence())));
      case EXTEND_TASKS ->
          forEach(
              command.getExtendTasks().getExtensionsList(),
              item ->
                  isGone(command.getExtendTasks().getFleet(), item.getTaskId(), item.getFence()),
              (item, i) ->
                  copy.getExtendTasksBuilder()
                      .setExtensions(
                          i,
                          Extension.newBuilder()
                              .setTaskId(item.getTaskId())
                              .setFence(item.getFence())));
      case WRITE_DOCUMENTS -> {
        TaskFence fence = command.getWriteDocuments().getTaskFence();
        if (isGone(command.getWriteDocuments().getFleet(), fence.getTaskId(), fence.getFence())) {
          copy.getWriteDocumentsBuilder().clearWrites().clearOwnedPrefixes();
        }
      }
      case COMMIT -> strip(command.getCommit(), copy);
      default -> {}
    }
    return copy.build();
  }

  /** One deleted task fails the whole commit. */
  private void strip(CommitRequest commit, Command.Builder copy) {
    Predicate<Completion> gone =
        item -> isGone(commit.getFleet(), item.getTaskId(), item.getFence());
    if (commit.getCompletionsList().stream().anyMatch(gone)
        || isGone(
            commit.getFleet(),
            commit.getTaskFence().getTaskId(),
            commit.getTaskFence().getFence())) {
      CommitRequest.Builder rest =
          copy.getCommitBuilder()
              .clearEvents()
              .clearMessages()
              .clearTasks()
              .clearUpdates()
              .clearDocuments();
      forEach(
          commit.getCompletionsList(),
          gone,
          (item, i) -> rest.getCompletionsBuilder(i).clearResult());
    }
  }

  /** A fence is the position of its grant, so no later task with this id accepts it. */
  private boolean isGone(String fleet, String taskId, long fence) {
    if (taskId.isEmpty() || fence >= scrubPosition.getAsLong()) {
      return false;
    }
    State state = newest.get();
    return fence <= state.position() && state.taskRow(fleet, taskId).isEmpty();
  }

  private static <T> void forEach(List<T> items, Predicate<T> wanted, ObjIntConsumer<T> action) {
    for (int i = 0; i < items.size(); i++) {
      if (wanted.test(items.get(i))) {
        action.accept(items.get(i), i);
      }
    }
  }
}
