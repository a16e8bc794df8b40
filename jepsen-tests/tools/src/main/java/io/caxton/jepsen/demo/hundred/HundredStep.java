package io.caxton.jepsen.demo.hundred;

import io.caxton.client.agent.state.Milestone;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/** Where in its loop the counting agent is killed. */
record HundredStep(Milestone milestone) {
  static List<HundredStep> all() {
    return Arrays.stream(Milestone.values())
        .filter(milestone -> milestone != Milestone.TASK_RECEIVED)
        .map(HundredStep::new)
        .toList();
  }

  static HundredStep of(String word) {
    return all().stream()
        .filter(step -> step.word().equals(word))
        .findFirst()
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.USAGE,
                    "--kill-at " + word + " is not a known step",
                    "The steps are "
                        + all().stream().map(HundredStep::word).collect(Collectors.joining(", "))
                        + "."));
  }

  String word() {
    return milestone.word();
  }

  /** A recovery only has all its steps when there is something to recover: after a first death. */
  boolean inRecovery() {
    return switch (milestone) {
      case RECOVERY_BEGUN, CHECKPOINT_LOADED, REPLAYING, REPLAYED, RECOVERY_COMMITTED -> true;
      default -> false;
    };
  }

  /** It dies when the step first comes after so many of the first half were counted. */
  int afterCount(Random random) {
    return switch (milestone) {
      case IDLE -> HundredRun.HALF;
      case CHECKPOINT_LOADED, CHECKPOINT_BEGUN, CHECKPOINT_CHUNK, CHECKPOINT_FINISHED, TRIMMED ->
          random.nextInt(HundredRun.HALF - HundredRun.CHECKPOINT_EVENTS);
      // Before a second checkpoint is due: whatever was saved by then, there is much to replay.
      case REPLAYING ->
          HundredRun.CHECKPOINT_EVENTS
              + HundredRun.CHECKPOINT_EVENTS / 2
              + random.nextInt(HundredRun.CHECKPOINT_EVENTS / 2 - 1);
      default ->
          inRecovery()
              ? HundredRun.CHECKPOINT_EVENTS
                  + 5
                  + random.nextInt(HundredRun.HALF - HundredRun.CHECKPOINT_EVENTS - 5)
              : random.nextInt(HundredRun.HALF);
    };
  }

  /** Where the life before it ends that leaves it something to recover. */
  HundredStep firstDeath() {
    // There must be a checkpoint to load: by the next message it may not be saved yet.
    return of(
        milestone == Milestone.CHECKPOINT_LOADED ? "checkpoint-finished" : "message-received");
  }

  String what() {
    return switch (milestone) {
      case RECOVERY_BEGUN -> "the cluster has issued the agent a new epoch and a recovery plan";
      case CHECKPOINT_LOADED -> "the checkpoint is loaded, but no events are replayed yet";
      case REPLAYING -> "some of the journal's events are replayed";
      case REPLAYED -> "the state is rebuilt, but the recovery is not committed";
      case RECOVERY_COMMITTED -> "the recovery is committed, but the agent has not taken work yet";
      case MESSAGE_RECEIVED -> "a message has arrived, but its handler has not been called";
      case TASK_RECEIVED -> "a task has arrived, but its handler has not been called";
      case BEFORE_COMMIT -> "the handler has returned, but its commit has not been sent";
      case COMMIT_SENT -> "the commit is in flight";
      case COMMIT_ANSWERED -> "the commit is acknowledged, but not applied to the agent's state";
      case APPLIED -> "the commit is applied to the agent's state";
      case CHECKPOINT_BEGUN -> "a checkpoint is encoded, but its upload has not started";
      case CHECKPOINT_CHUNK -> "a checkpoint is partly uploaded";
      case CHECKPOINT_FINISHED -> "a checkpoint is saved, but the journal is not trimmed";
      case TRIMMED -> "the journal is trimmed";
      case IDLE -> "every message delivered so far is counted";
    };
  }
}
