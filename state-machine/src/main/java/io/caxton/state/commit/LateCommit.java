package io.caxton.state.commit;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.replica.Progress;
import io.caxton.state.result.Refusals;
import io.caxton.state.task.CompleteTasks;
import io.caxton.state.value.Stamp;
import io.caxton.v1.Agent;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.Conversation;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.MessageId;
import io.caxton.v1.Refusal;
import java.util.Optional;

/**
 * Commits a step that was taken apart. Its epoch may be over: what it ends says whether it is still
 * the agent's to end.
 */
public final class LateCommit {
  private final Progress progress;
  private final Commit commit;
  private final CompleteTasks completes;

  LateCommit(Progress progress, Commit commit, CompleteTasks completes) {
    this.progress = progress;
    this.commit = commit;
    this.completes = completes;
  }

  /** Empty if it counts now. Else nothing has changed, but that a late result may be parked. */
  public Optional<Refusal> apply(Fleet fleet, CommitRequest step, Stamp stamp) {
    Agent agent = fleet.agents().get(step.getAgentId());
    if (agent == null) {
      return Optional.of(Refusals.notFound("agent", fleet.name(), step.getAgentId()));
    }
    if (step.hasExpectedLastSeq() && agent.getEpoch() != step.getEpoch()) {
      return refused(
          fleet,
          step,
          Refusals.of(
              ErrorReason.STALE_EPOCH,
              "a newer instance has begun without it, and the agent's state declares no merge"));
    }
    return ofOtherMessages(fleet, step, stamp.seenPosition())
        .or(() -> commit.applyLate(fleet, step, stamp))
        .flatMap(why -> refused(fleet, step, why));
  }

  /**
   * After a restore, and in a conversation that was opened anew, the numbers of messages come
   * again.
   */
  private Optional<Refusal> ofOtherMessages(Fleet fleet, CommitRequest step, long seenPosition) {
    for (MessageId ack : step.getAcksList()) {
      Conversation conversation = fleet.conversations().get(ack.getConversationId());
      if (conversation != null
          && Math.max(conversation.getOpenedPosition(), progress.restoredPosition())
              > seenPosition) {
        return Optional.of(
            Refusals.of(
                ErrorReason.NOT_FOUND,
                "conversation \""
                    + conversation.getId()
                    + "\" was restored or opened anew since the step"));
      }
    }
    return Optional.empty();
  }

  private Optional<Refusal> refused(Fleet fleet, CommitRequest step, Refusal why) {
    step.getCompletionsList()
        .forEach(late -> completes.parkIfLate(fleet, step.getAgentId(), step.getEpoch(), late));
    return Optional.of(why);
  }
}
