package io.caxton.client.agent.recovery;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonException;
import io.caxton.client.Fleet;
import io.caxton.client.NewCheckpoint;
import io.caxton.client.agent.life.AgentLife;
import io.caxton.client.agent.life.TaskReport;
import io.caxton.client.agent.state.Milestone;
import io.caxton.client.agent.state.Progress;
import io.caxton.client.agent.state.RecoverySpeed;
import io.caxton.client.agent.state.Sha256;
import io.caxton.client.agent.state.Step;
import io.caxton.client.envelope.Envelopes;
import io.caxton.v1.Checkpoint;
import io.caxton.v1.RecoveryPlan;
import io.caxton.v1.StateReference;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Saves checkpoints when the policy asks, one at a time, while the agent goes on. */
public final class Checkpointer<S> {
  /** After a failure, twice as long after each further one. */
  private static final long PAUSE_MIN_NANOS = 1_000_000_000;

  private static final long PAUSE_MAX_NANOS = 60_000_000_000L;

  /** What is in a checkpoint that is being saved, and what the one before covers. */
  private record Begun(long olderSeq, long eventBytes, long atNanos) {}

  private final AgentLife agent;
  private final Fleet fleet;
  private final StatefulConfig<S> config;
  private final LiveState<S> memory;
  private final RecoverySpeed speed;

  // Guarded by the memory's lock, but for saving, which is guarded by this.
  private long bytesSince;
  private long newestSeq;
  private long newestBytes;
  private long newestNanos;

  private Optional<CompletableFuture<Checkpoint>> saving = Optional.empty();
  private Optional<Checkpoint> newest = Optional.empty();
  private long notBeforeNanos = System.nanoTime();
  private long pauseNanos = PAUSE_MIN_NANOS;
  private int failuresInRow;

  public Checkpointer(Fleet fleet, StatefulConfig<S> config, Recovery.Result<S> back) {
    this.fleet = fleet;
    this.config = config;
    agent = back.agent();
    memory = back.memory();
    speed = back.speed();
    newestNanos = System.nanoTime() - ageNanos(back.savedWallMillis());
    RecoveryPlan plan = back.report().plan();
    bytesSince = plan.getReplayBytes();
    if (plan.hasCheckpoint()) {
      newest = Optional.of(plan.getCheckpoint());
      newestSeq = plan.getCheckpoint().getCoversSeq();
      newestBytes = CheckpointLoader.sizeBytes(plan.getCheckpoint());
    }
  }

  /**
   * An age outlives the instance: else one that dies more often than the policy's time would never
   * save. It was another machine's clock: what seems to come from the future is new.
   */
  private static long ageNanos(long savedWallMillis) {
    return savedWallMillis == 0
        ? 0
        : TimeUnit.MILLISECONDS.toNanos(Math.max(0, System.currentTimeMillis() - savedWallMillis));
  }

  /** After a step, with the memory's lock. */
  public void stepped(Step step, long events) {
    if (events > 0) {
      bytesSince += step.events().stream().mapToLong(event -> event.getBody().size()).sum();
    }
    if (step.wantsCheckpoint()) {
      save();
    } else {
      saveIfDue();
    }
  }

  /** Also when nothing happens: time alone may make one due. In the middle of a step it is not. */
  public void saveIfDue() {
    if (!memory.lock().tryLock()) {
      return;
    }
    try {
      if (somethingNew() && idle() && isDue()) {
        save();
      }
    } finally {
      memory.lock().unlock();
    }
  }

  /** A policy that fails must fail no step: it is asked again later. */
  private boolean isDue() {
    try {
      return config.policy().due(progress());
    } catch (RuntimeException | Error broken) {
      failed(broken);
      return false;
    }
  }

  public boolean somethingNew() {
    return memory.seq() > newestSeq && !memory.isTentative();
  }

  private synchronized boolean idle() {
    return saving.isEmpty() && System.nanoTime() - notBeforeNanos >= 0;
  }

  private Progress progress() {
    long events = memory.seq() - newestSeq;
    return new Progress(
        events,
        bytesSince,
        Duration.ofNanos(System.nanoTime() - newestNanos),
        speed.replay(events),
        speed.recovery(events, newestBytes));
  }

  /** Saves the state as it is now, after the save under way if there is one. */
  public CompletableFuture<Checkpoint> save() {
    memory.lock().lock();
    try {
      if (memory.isTentative()) {
        return CompletableFuture.failedFuture(
            new IllegalStateException(
                "agent "
                    + agent.id()
                    + " is partitioned from the majority and cannot save a checkpoint until its"
                    + " buffered steps are merged"));
      }
      synchronized (this) {
        if (saving.isPresent()) {
          return saving.get().handle((done, failed) -> done).thenComposeAsync(done -> save());
        }
        if (newest.isPresent() && newestSeq == memory.seq()) {
          return CompletableFuture.completedFuture(newest.get());
        }
        CompletableFuture<Checkpoint> mine = new CompletableFuture<>();
        saving = Optional.of(mine);
        begin(mine);
        return mine.copy();
      }
    } finally {
      memory.lock().unlock();
    }
  }

  private void begin(CompletableFuture<Checkpoint> mine) {
    ByteString bytes;
    try {
      bytes = config.type().encode(memory.state());
    } catch (RuntimeException | Error failure) {
      failed(failure);
      mine.completeExceptionally(failure);
      return;
    }
    long covers = memory.seq();
    Begun begun = new Begun(newestSeq, bytesSince, System.nanoTime());
    Thread.ofVirtual()
        .name("caxton-checkpoint-" + agent.id())
        .start(
            () -> {
              try {
                Checkpoint saved = save(bytes, covers);
                saved(saved, begun);
                mine.complete(saved);
              } catch (RuntimeException | IOException | Error failure) {
                failed(failure);
                mine.completeExceptionally(failure);
              }
            });
  }

  private Checkpoint save(ByteString bytes, long covers) throws IOException {
    config.at(Milestone.CHECKPOINT_BEGUN);
    NewCheckpoint what =
        new NewCheckpoint(covers, config.type().schemaId(), config.buildId(), false);
    if (config.store().isEmpty() && bytes.size() > config.inlineBytesMax()) {
      throw new IllegalStateException(
          "the state has "
              + bytes.size()
              + " bytes, but the limit is "
              + config.inlineBytesMax()
              + " for a checkpoint stored in the cluster. Larger states need a StateStore"
              + " (StatefulAgentBuilder.store)");
    }
    var checkpoints = fleet.checkpoints().of(agent.identity());
    if (config.store().isEmpty() || bytes.size() <= config.inlineBytesMax()) {
      return CaxtonException.join(checkpoints.save(what, new ToldInput(bytes, config)));
    }
    String name = agent.id() + "-" + agent.epoch() + "-" + covers;
    ByteString stored = new Envelopes(fleet.references().codec()).seal(bytes, Optional.empty());
    return CaxtonException.join(
        checkpoints.saveReference(
            what,
            StateReference.newBuilder()
                .setUri(config.store().get().save(name, stored))
                .setSizeBytes(stored.size())
                .setSha256(Sha256.of(stored))
                .build()));
  }

  private void saved(Checkpoint checkpoint, Begun begun) {
    memory.lock().lock();
    try {
      newestSeq = checkpoint.getCoversSeq();
      newestBytes = CheckpointLoader.sizeBytes(checkpoint);
      newestNanos = begun.atNanos();
      bytesSince -= begun.eventBytes();
      synchronized (this) {
        newest = Optional.of(checkpoint);
        saving = Optional.empty();
        pauseNanos = PAUSE_MIN_NANOS;
        failuresInRow = 0;
      }
    } finally {
      memory.lock().unlock();
    }
    config.at(Milestone.CHECKPOINT_FINISHED);
    if (config.trims() && begun.olderSeq() > 0) {
      trim(begun.olderSeq());
    }
  }

  /** Only what the older of the two newest checkpoints covers. */
  private void trim(long throughSeq) {
    try {
      CaxtonException.join(fleet.journals().of(agent.identity()).trim(throughSeq));
      config.at(Milestone.TRIMMED);
    } catch (CaxtonException left) {
      // The next checkpoint trims more.
      agent.endsWith(left);
    }
  }

  private void failed(Throwable failure) {
    int failures;
    synchronized (this) {
      saving = Optional.empty();
      notBeforeNanos = System.nanoTime() + pauseNanos;
      pauseNanos = Math.min(2 * pauseNanos, PAUSE_MAX_NANOS);
      failures = ++failuresInRow;
    }
    Throwable cause = failure instanceof CompletionException e ? e.getCause() : failure;
    boolean over = cause instanceof CaxtonException refusal && agent.endsWith(refusal);
    if (!over && !agent.over()) {
      AgentLife.LOG.log(
          Level.WARNING,
          "agent "
              + agent.id()
              + " could not save a checkpoint "
              + failures
              + " times in a row. Until it succeeds, its journal grows and each recovery takes"
              + " longer: "
              + TaskReport.message(cause));
    }
  }
}
