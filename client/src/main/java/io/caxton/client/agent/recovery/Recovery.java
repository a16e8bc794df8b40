package io.caxton.client.agent.recovery;

import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonException;
import io.caxton.client.Fleet;
import io.caxton.client.agent.RecoveryReport;
import io.caxton.client.agent.life.AgentConfig;
import io.caxton.client.agent.life.AgentLife;
import io.caxton.client.agent.life.Lives;
import io.caxton.client.agent.life.TaskWork;
import io.caxton.client.agent.recovery.CheckpointLoader.Damaged;
import io.caxton.client.agent.state.ApplyFailure;
import io.caxton.client.agent.state.Milestone;
import io.caxton.client.agent.state.RecoverySpeed;
import io.caxton.v1.BeginRecoveryRequest;
import io.caxton.v1.BeginRecoveryResponse;
import io.caxton.v1.Checkpoint;
import io.caxton.v1.CommitRecoveryRequest;
import io.caxton.v1.CommitRecoveryResponse;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.RecoveryPlan;
import io.caxton.v1.SkippedCheckpoint;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Brings an agent back: begins, loads, replays, commits; begins again past what is damaged. */
public final class Recovery<S> {
  /**
   * What a recovery gives: an agent whose lease is kept, and its state.
   *
   * @param savedWallMillis when its checkpoint was saved; without one, when its first event was
   *     appended; 0 if there is neither
   */
  public record Result<S>(
      AgentLife agent,
      LiveState<S> memory,
      RecoverySpeed speed,
      RecoveryReport report,
      long savedWallMillis) {}

  /** The pinned ones and those kept anyway. */
  private static final int BEGINS_MAX = 20;

  /** Of one try; then it asks again, so that a cluster that forgot it hears of it. */
  private static final Duration TURN = Duration.ofSeconds(30);

  private static final Duration PAUSE = Duration.ofMillis(200);

  private final AgentConfig config;
  private final TaskWork work;
  private final StatefulConfig<S> state;
  private final Optional<AgentLife> before;
  private final Fleet fleet;
  private final RecoverySpeed speed = new RecoverySpeed();
  private final List<SkippedCheckpoint> damaged = new ArrayList<>();
  private final long startedNanos = System.nanoTime();
  private int objectiveMillis;

  public Recovery(
      AgentConfig config, TaskWork work, StatefulConfig<S> state, Optional<AgentLife> before) {
    this.config = config;
    this.work = work;
    this.state = state;
    this.before = before;
    fleet = config.client().fleet(config.fleet());
  }

  public Result<S> run() {
    for (int begins = 1; ; begins++) {
      long sentNanos = config.clock().nanoTime();
      BeginRecoveryResponse begun = begin();
      if (begun.getTakesObjective()) {
        objectiveMillis =
            Math.clamp(
                state.policy().objective().orElse(Duration.ZERO).toMillis(), 0, Integer.MAX_VALUE);
      }
      AgentLife agent = AgentLife.begin(config, work, begun.getAgent(), sentNanos, before);
      try {
        state.at(Milestone.RECOVERY_BEGUN);
        return recovered(agent, begun.getPlan(), begins);
      } catch (Damaged checkpoint) {
        agent.abandon();
        if (begins == BEGINS_MAX) {
          throw new IllegalStateException(
              "agent " + config.id() + ": too many checkpoints are corrupt: " + damaged,
              checkpoint);
        }
        damaged.add(
            SkippedCheckpoint.newBuilder()
                .setVersion(begun.getPlan().getCheckpoint().getVersion())
                .setCause(checkpoint.getMessage())
                .build());
      } catch (ApplyFailure failure) {
        blame(AgentEpoch.of(begun.getAgent()), failure);
        agent.abandon();
        throw failure;
      } catch (RuntimeException | Error failed) {
        agent.abandon();
        throw failed;
      }
    }
  }

  /**
   * Waits for its turn. An unknown outcome is begun again: the newest epoch is ours in any case.
   */
  private BeginRecoveryResponse begin() {
    BeginRecoveryRequest request =
        BeginRecoveryRequest.newBuilder()
            .setRegistration(config.registration())
            .addAllSchemaIds(
                state.ignoresCheckpoints() ? List.of() : state.type().readableSchemaIds())
            .setIgnoreCheckpoints(state.ignoresCheckpoints())
            .addAllDamagedCheckpoints(damaged)
            .setWaitMillis((int) min(TURN, state.patience()).toMillis())
            .build();
    boolean said = false;
    while (true) {
      try {
        return CaxtonException.join(fleet.recoveries().begin(request));
      } catch (CaxtonException refusal) {
        boolean again = !refusal.definite() || refusal.reason() == ErrorReason.RECOVERY_BUSY;
        if (!again || System.nanoTime() - startedNanos > state.patience().toNanos()) {
          throw refusal;
        }
        if (!said) {
          said = true;
          AgentLife.LOG.log(
              Level.WARNING,
              "agent "
                  + config.id()
                  + " cannot start its recovery yet and will retry: "
                  + refusal.getMessage());
        }
        pause(refusal.retryDelay().orElse(PAUSE));
      }
    }
  }

  private Result<S> recovered(AgentLife agent, RecoveryPlan plan, int begins) throws Damaged {
    long began = System.nanoTime();
    S base = plan.hasCheckpoint() ? loaded(plan.getCheckpoint()) : state.type().initial();
    long loadingNanos = System.nanoTime() - began;
    speed.loaded(CheckpointLoader.sizeBytes(plan.getCheckpoint()), loadingNanos);

    EventReplay<S> replay = new EventReplay<>(fleet, agent.identity(), state, plan);
    S rebuilt = replay.run(base);
    state.at(Milestone.REPLAYED);
    CommitRecoveryResponse committed;
    do {
      Optional<CommitRecoveryResponse> answer = commit(agent, plan, rebuilt, replay);
      if (answer.isEmpty()) {
        rebuilt = replay.rest(rebuilt);
      }
      committed = answer.orElse(null);
    } while (committed == null);
    state.at(Milestone.RECOVERY_COMMITTED);

    long ended = System.nanoTime();
    speed.replayed(replay.events(), replay.nanos());
    // Not the wait for a place: no checkpoint makes that shorter.
    speed.called(Math.max(0, ended - began - loadingNanos - replay.nanos()));
    RecoveryReport report =
        new RecoveryReport(
            plan,
            committed.getStateVersion(),
            replay.events(),
            begins,
            Duration.ofNanos(loadingNanos),
            Duration.ofNanos(replay.nanos()),
            Duration.ofNanos(ended - startedNanos));
    LiveState<S> memory = new LiveState<>(state, rebuilt, replay.lastSeq(), speed);
    long savedWallMillis =
        plan.hasCheckpoint() ? plan.getCheckpoint().getSavedWallMillis() : replay.firstWallMillis();
    return new Result<>(agent, memory, speed, report, savedWallMillis);
  }

  /** Empty if the journal has more events than were applied. */
  private Optional<CommitRecoveryResponse> commit(
      AgentLife agent, RecoveryPlan plan, S rebuilt, EventReplay<S> replay) {
    CommitRecoveryRequest request =
        CommitRecoveryRequest.newBuilder()
            .setAppliedSeq(replay.lastSeq())
            .setStateDigest(state.type().digest(rebuilt))
            .setCheckpointVersion(plan.getCheckpoint().getVersion())
            .setTookMillis((System.nanoTime() - startedNanos) / 1_000_000)
            .setEventsApplied(replay.events())
            .setObjectiveMillis(objectiveMillis)
            .setReplayMillis(replay.nanos() / 1_000_000)
            .build();
    boolean unknown = false;
    while (true) {
      try {
        return Optional.of(
            CaxtonException.join(fleet.recoveries().commit(agent.identity(), request)));
      } catch (CaxtonException refusal) {
        long lastSeq = Long.parseLong(refusal.details().getOrDefault("last_seq", "0"));
        if (refusal.reason() == ErrorReason.RECOVERY_INCOMPLETE && lastSeq > replay.lastSeq()) {
          return Optional.empty();
        }
        unknown |= !refusal.definite();
        boolean again = !refusal.definite() || (unknown && Lives.isForNow(refusal.reason()));
        if (!again || agent.over()) {
          throw refusal;
        }
        // It may count, whatever became of later tries: the same again is answered as the first.
        pause(PAUSE);
      }
    }
  }

  /** Bytes that are whole but that the state does not understand are a fault of the code. */
  private S loaded(Checkpoint checkpoint) throws Damaged {
    var bytes =
        new CheckpointLoader(fleet.checkpoints(), state.store(), fleet.references())
            .load(checkpoint);
    S decoded;
    try {
      decoded = state.type().decode(checkpoint.getSchemaId(), bytes);
    } catch (RuntimeException cause) {
      throw new IllegalStateException(
          "agent "
              + config.id()
              + " cannot decode its checkpoint "
              + checkpoint.getVersion()
              + ", written as "
              + checkpoint.getSchemaId()
              + " by build '"
              + checkpoint.getBuildId()
              + "'. The checkpoint is not corrupt, so fix the agent's decoding code",
          cause);
    }
    state.at(Milestone.CHECKPOINT_LOADED);
    return decoded;
  }

  /** So that the next recovery knows which event to be careful with; it is no harm if it fails. */
  private void blame(AgentEpoch agent, ApplyFailure failure) {
    try {
      CaxtonException.join(fleet.recoveries().report(agent, failure.seq()));
    } catch (CaxtonException notHeard) {
      failure.addSuppressed(notHeard);
    }
  }

  private static Duration min(Duration a, Duration b) {
    return a.compareTo(b) < 0 ? a : b;
  }

  private static void pause(Duration length) {
    try {
      Thread.sleep(length);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting to recover", interrupted);
    }
  }
}
