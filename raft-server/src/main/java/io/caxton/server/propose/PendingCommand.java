package io.caxton.server.propose;

import io.caxton.state.result.Result;
import io.caxton.v1.Command;
import java.util.concurrent.CompletableFuture;

/** A command between admission and its answer. */
final class PendingCommand {
  final Command command;
  final int bytes;
  final long admittedNanos;
  final CompletableFuture<Result> answer = new CompletableFuture<>();

  /** Set at apply on the apply thread, answered later by a reply thread. */
  Result result;

  PendingCommand(Command command, int bytes, long admittedNanos) {
    this.command = command;
    this.bytes = bytes;
    this.admittedNanos = admittedNanos;
  }

  /** Also counts the steps of runs, each of which has a handler waiting for it. */
  int groupWeight() {
    return weight() + command.getAdvanceRuns().getItemsCount();
  }

  /** About what it costs to apply: its items, and its kilobytes. */
  int weight() {
    return 1
        + command.getSubmitTasks().getTasksCount()
        + command.getCompleteTasks().getCompletionsCount()
        + command.getSendMessages().getMessagesCount()
        + command.getAppendEvents().getEventsCount()
        + (bytes >> 10);
  }
}
