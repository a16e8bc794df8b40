package io.caxton.client.agent.recovery;

import io.caxton.client.agent.apart.LocalJournal;
import io.caxton.client.agent.state.CheckpointPolicy;
import io.caxton.client.agent.state.ConflictHandler;
import io.caxton.client.agent.state.Milestone;
import io.caxton.client.agent.state.PartitionedState;
import io.caxton.client.agent.state.RecoveredHandler;
import io.caxton.client.agent.state.Replay;
import io.caxton.client.agent.state.ReplayMode;
import io.caxton.client.agent.state.RunMessageHandler;
import io.caxton.client.agent.state.StateStore;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.StepTaskHandler;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * What an agent with a state has besides; its builder says what each knob is for.
 *
 * @param steps whoever holds it takes a step: one at a time through all epochs, also while a
 *     handler of a lost one goes on. Fair: a task waits its turn behind messages, not for ever
 */
public record StatefulConfig<S>(
    StateType<S> type,
    Optional<RunMessageHandler<S>> onMessage,
    Optional<StepTaskHandler<S>> onTask,
    Optional<RecoveredHandler<S>> onRecovered,
    CheckpointPolicy policy,
    boolean checkpointOnClose,
    Optional<StateStore> store,
    long inlineBytesMax,
    String buildId,
    boolean trims,
    boolean ignoresCheckpoints,
    ReplayMode replayMode,
    int replayThreads,
    int messagesMax,
    Duration patience,
    Consumer<Milestone> onMilestone,
    int messageTriesMax,
    Optional<LocalJournal> journal,
    Map<String, ConflictHandler<S>> onConflict,
    ReentrantLock steps) {

  public void at(Milestone milestone) {
    onMilestone.accept(milestone);
  }

  /** As configured; sequential where the order of reports matters. */
  Replay<S> replay(S base, boolean careful) {
    ReplayMode mode = careful ? ReplayMode.SEQUENTIAL : replayMode;
    return switch (mode) {
      case SEQUENTIAL -> Replay.sequential(type, base);
      case PARALLEL -> Replay.parallel(partitioned(), base, replayThreads);
      case VERIFIED -> Replay.verified(partitioned(), base, replayThreads);
    };
  }

  private PartitionedState<S> partitioned() {
    return (PartitionedState<S>) type;
  }
}
