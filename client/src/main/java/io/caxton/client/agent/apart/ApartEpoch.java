package io.caxton.client.agent.apart;

import io.caxton.client.CaxtonException;
import io.caxton.client.Fleet;
import io.caxton.client.agent.StepsApart;
import io.caxton.client.agent.StopReason;
import io.caxton.client.agent.life.AgentLife;
import io.caxton.client.node.ClientConfig;
import io.caxton.client.writer.Writer;
import io.caxton.frame.FrameFile;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.KeptStep;
import io.caxton.v1.MergeStepsResponse;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * One epoch of an agent that may go on without the majority. From its first kept step on, its state
 * has events whose places in the journal nobody knows: so when a leader is found the epoch ends,
 * the steps are merged, and the next epoch recovers what the cluster made of them.
 */
public final class ApartEpoch {
  /** An election takes less. */
  private static final Duration APART_AFTER = Duration.ofSeconds(2);

  private static final long LOOK_MILLIS = 50;
  private static final long RETRY_MILLIS = 1_000;

  private final AgentLife agent;
  private final Fleet fleet;
  private final LocalJournal journal;
  private final boolean merges;
  private final Writer writer = new Writer();
  private final AtomicLong position;

  // Guarded by this.
  private Optional<FrameFile> file = Optional.empty();
  private Optional<StepsApart> kept = Optional.empty();
  private boolean ended;

  /**
   * @param merges whether its state declares its merge
   * @param position at which it recovered
   */
  public ApartEpoch(
      AgentLife agent, Fleet fleet, LocalJournal journal, boolean merges, long position) {
    this.agent = agent;
    this.fleet = fleet;
    this.journal = journal;
    this.merges = merges;
    this.position = new AtomicLong(position);
  }

  /** So that the step counts once, whether its commit arrives, or its kept copy, or both. */
  public void name(CommitRequest.Builder step) {
    Writer.Name name = writer.next();
    step.setWriter(name.writer()).setNumber(name.number());
  }

  /** A step that was named does not count. */
  public void failed() {
    writer.failed();
  }

  /** The agent knows of the cluster's state up to here. */
  public void heard(long at) {
    position.accumulateAndGet(at, Math::max);
  }

  public synchronized Optional<StepsApart> kept() {
    return kept;
  }

  /** Whether the next step is to be kept. */
  public boolean isApart() {
    return kept().isPresent() || leaderless().compareTo(APART_AFTER) > 0;
  }

  private Duration leaderless() {
    return agent.config().client().leaderless();
  }

  /** False if the agent is apart before the answer has come. An interrupt is kept for later. */
  public boolean awaits(CompletableFuture<?> answer) {
    while (!answer.isDone() && !isApart()) {
      answer
          .handle((done, failed) -> true)
          .completeOnTimeout(false, LOOK_MILLIS, TimeUnit.MILLISECONDS)
          .join();
    }
    return answer.isDone();
  }

  /**
   * Returns when the step is on disk; false, and nothing is kept, if this epoch is over.
   *
   * @param seq the last event in the state that it was decided on
   * @throws IllegalStateException if the journal is full, or the step needs a majority
   * @throws IOException if it cannot be written; the step may be in it after a crash
   */
  public synchronized boolean keep(CommitRequest step, long seq) throws IOException {
    if (ended || (kept.isPresent() && leaderless().isZero())) {
      // What the leader delivers now may be among the steps that it has not heard of.
      return false;
    }
    if (step.getDocumentsCount() > 0 || step.hasTaskFence()) {
      throw new IllegalStateException(
          "a step that uses documents needs a majority of nodes, and none is reachable");
    }
    CommitRequest.Builder commit = step.toBuilder().setAgentId(agent.id()).setEpoch(agent.epoch());
    byte[] frame =
        KeptStep.newBuilder()
            .setCommit(merges ? commit.clearExpectedLastSeq() : commit.setExpectedLastSeq(seq))
            .setPosition(Math.max(position.get(), fleet.values().position()))
            .setWallMillis(System.currentTimeMillis())
            .build()
            .toByteArray();
    requireRoom(frame.length);
    if (file.isEmpty()) {
      file = Optional.of(journal.open(agent.epoch()));
      AgentLife.LOG.log(
          Level.WARNING,
          "agent "
              + agent.id()
              + " cannot reach a majority of nodes and is buffering its steps in its local"
              + " journal");
      Thread.ofVirtual().name("caxton-apart-" + agent.id()).start(this::follow);
    }
    file.get().append(frame);
    StepsApart before =
        kept.orElseGet(() -> new StepsApart(Instant.now().minus(leaderless()), 0, 0, 0));
    kept =
        Optional.of(
            new StepsApart(
                before.since(), before.steps() + 1, before.stepsAtNodes(), before.nodes()));
    return true;
  }

  private void requireRoom(int bytes) {
    if (bytes > ClientConfig.CALL_BYTES_MAX) {
      throw new IllegalStateException(
          "the step has " + bytes + " bytes, but the limit is " + ClientConfig.CALL_BYTES_MAX);
    }
    if (file.map(FrameFile::size).orElse(0L) + bytes > journal.bytesMax()) {
      throw new IllegalStateException(
          "agent %s is partitioned from the majority and its local journal is full (limit: %s bytes). This step was not recorded; earlier steps are kept"
              .formatted(agent.id(), journal.bytesMax()));
    }
  }

  private void follow() {
    long forwarded = 0;
    while (!agent.over() && !leaderless().isZero()) {
      long before = forwarded;
      if (merges && agent.config().client().split().isPresent()) {
        forwarded = forward(forwarded);
      }
      LockSupport.parkNanos(forwarded > before ? 0 : TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS));
    }
    end();
    agent.stop(
        new StopReason(
            StopReason.Kind.AGENT_LOST,
            "the agent must recover to merge the steps that it buffered during a network"
                + " partition"));
    // Also if no epoch follows this one.
    while (!agent.config().client().isClosed()) {
      try {
        journal.bringIn();
        return;
      } catch (CaxtonException notNow) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
      }
    }
  }

  /** To the nodes of its part: so the steps outlast this machine. */
  private long forward(long from) {
    try {
      LocalJournal.Batch batch;
      synchronized (this) {
        batch =
            ended
                ? new LocalJournal.Batch(List.of(), from)
                : LocalJournal.read(file.orElseThrow(), from);
      }
      if (!batch.steps().isEmpty()) {
        MergeStepsResponse answer =
            CaxtonException.join(
                fleet.commits().merge(journal.request(batch).setAllowApart(true).build()));
        synchronized (this) {
          kept =
              kept.map(
                  now ->
                      new StepsApart(
                          now.since(),
                          now.steps(),
                          now.stepsAtNodes() + batch.steps().size(),
                          answer.getApart().getNodes()));
        }
      }
      return batch.next();
    } catch (IOException | CaxtonException notNow) {
      LockSupport.parkNanos(
          leaderless().isZero() ? 0 : TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
      return from;
    }
  }

  /**
   * The agent stops for good, and its program may end with it: this is the last chance of its
   * steps.
   */
  public void leave() {
    end();
    if (kept().isEmpty()) {
      return;
    }
    String why = "no leader was found";
    try {
      if (leaderless().isZero()) {
        journal.bringIn();
        return;
      }
    } catch (CaxtonException | IllegalStateException notNow) {
      why = notNow.getMessage();
    }
    AgentLife.LOG.log(
        Level.WARNING,
        "agent "
            + agent.id()
            + " is stopping with unmerged steps in its local journal. They will be merged at its"
            + " next start. Cause: "
            + why);
  }

  /** No more steps are kept, and the file is free to be brought in. */
  public synchronized void end() {
    ended = true;
    try {
      if (file.isPresent()) {
        file.get().close();
      }
    } catch (IOException everyStepWasSynced) {
      AgentLife.LOG.log(
          Level.WARNING,
          "agent " + agent.id() + " cannot close its local journal: " + everyStepWasSynced);
    }
  }
}
