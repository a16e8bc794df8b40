package io.caxton.server.node.background;

import com.codahale.metrics.MetricRegistry;
import io.caxton.server.config.Config;
import io.caxton.server.config.Settings;
import io.caxton.server.consensus.Consensus;
import io.caxton.server.engine.Engine;
import io.caxton.server.engine.Leadership;
import io.caxton.server.node.resource.NodeThreads;
import io.caxton.server.propose.LeaderClock;
import io.caxton.server.propose.Proposer;
import io.caxton.server.propose.Sweeper;
import io.caxton.server.schedule.ScheduleProposer;
import io.caxton.state.result.Effect;
import io.caxton.v1.Sweep;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** What a node does only while it leads: keeps the time, writes the log, proposes what is due. */
public record LeaderWork(
    LeaderClock clock,
    Leadership leadership,
    Proposer proposer,
    Sweeper sweeper,
    ScheduleProposer schedules) {

  /**
   * @param effects performs what an applied command asks for, on a reply thread
   * @param onEnd sends those away who wait for things that only a leader can give
   */
  public static LeaderWork of(
      Config config,
      Consensus consensus,
      Engine engine,
      NodeThreads threads,
      MetricRegistry metrics,
      LongSupplier wallClock,
      Consumer<Effect> effects,
      Runnable onEnd) {
    LeaderClock clock = new LeaderClock(System::nanoTime, wallClock);
    Leadership leadership = new Leadership(threads.control(), engine.live(), clock, onEnd);
    Proposer proposer =
        new Proposer(
            consensus,
            clock,
            bounds(config),
            threads.replies(),
            (task, delayNanos) ->
                CompletableFuture.delayedExecutor(
                        delayNanos, TimeUnit.NANOSECONDS, threads.replies())
                    .execute(task),
            effects,
            System::nanoTime,
            metrics);
    Sweeper sweeper =
        new Sweeper(
            proposer,
            clock,
            engine.live(),
            engine::isSnapshotBehind,
            () -> consensus.status().quorumSilenceMillis(),
            config.get(Settings.ELECTION_TIMEOUT_MAX_MILLIS),
            leftovers(config));
    leadership.lead(proposer, sweeper);
    return new LeaderWork(
        clock,
        leadership,
        proposer,
        sweeper,
        new ScheduleProposer(proposer, clock, engine.live(), threads.blocking()));
  }

  private static Proposer.Bounds bounds(Config config) {
    return new Proposer.Bounds(
        Math.toIntExact(config.get(Settings.RECORDS_IN_FLIGHT_MAX)),
        config.get(Settings.RECORD_BYTES_MAX),
        config.get(Settings.PENDING_BYTES_MAX),
        config.get(Settings.WRITE_TIMEOUT_MILLIS));
  }

  /** How long this node, when it leads, keeps what nothing needs any more. */
  private static Sweep leftovers(Config config) {
    return Sweep.newBuilder()
        .setIdleQueueMillis(config.get(Settings.IDLE_QUEUE_RETENTION_MILLIS))
        .setGoneAgentMillis(config.get(Settings.GONE_AGENT_RETENTION_MILLIS))
        .setEndedScheduleMillis(config.get(Settings.ENDED_SCHEDULE_RETENTION_MILLIS))
        .build();
  }
}
