package io.caxton.jepsen.bench.outage;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.cluster.LocalNode;
import io.caxton.client.cluster.Readiness;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.BenchReport;
import io.caxton.jepsen.bench.task.Queues;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.NewTask;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Kills a cluster's leader with SIGKILL and starts it again, and keeps how long each part took. */
public final class LeaderKills {
  private static final Duration ALL_READY = Duration.ofSeconds(60);

  /** Load with everybody in, before the next kill. */
  private static final long QUIET_MILLIS = 2_000;

  /**
   * @param outageMillis until a call that was sent after the kill succeeded
   * @param backMillis from the node's start until all serve
   * @param allReadyMillis from the kill until then
   */
  public record Kill(
      String nodeId, long outageMillis, long backMillis, long allReadyMillis, long terms) {
    @Override
    public String toString() {
      return "killed %s; service resumed after %d ms, and all nodes were ready after %d ms"
          .formatted(nodeId, outageMillis, allReadyMillis);
    }
  }

  private final BenchHome home;
  private final CaxtonClient prober;
  private final NewTask probe = NewTask.newBuilder().setQueue(Queues.newName() + "-probe").build();
  private final List<Kill> kills = new ArrayList<>();
  private long falseElections;

  /**
   * @param prober a client that does nothing else
   */
  public LeaderKills(BenchHome home, CaxtonClient prober) {
    this.home = home;
    this.prober = prober;
  }

  /** Returns when all are in again. */
  public Kill kill() throws IOException, InterruptedException {
    CaxtonException.join(prober.tasks().submit(probe));
    home.readiness().awaitAll(ALL_READY);
    long quietTerm = home.costs().term();
    Thread.sleep(QUIET_MILLIS);
    List<GetNodeResponse> views = home.readiness().awaitAll(ALL_READY);
    long killTerm = home.costs().term();
    falseElections += killTerm - quietTerm;
    LocalNode leader = home.cluster().node(Readiness.leader(views).orElseThrow().getNodeId());

    long killed = System.nanoTime();
    leader.process().orElseThrow().kill();
    CaxtonException.join(prober.tasks().submit(probe));
    long outageMillis = millisSince(killed);
    long newTerm = home.costs().term();

    leader.kill();
    long started = System.nanoTime();
    home.own().start(() -> home.cluster().start(leader));
    home.readiness().awaitAll(ALL_READY);
    kills.add(
        new Kill(
            leader.id(),
            outageMillis,
            millisSince(started),
            millisSince(killed),
            newTerm - killTerm));
    falseElections += home.costs().term() - newTerm;
    return kills.getLast();
  }

  private static long millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1_000_000;
  }

  BenchReport report(BenchReport report) {
    return report
        .put("first_success_millis", each(Kill::outageMillis))
        .put("median_millis", percentile(Kill::outageMillis, 50))
        .put("p95_millis", percentile(Kill::outageMillis, 95))
        .put("max_millis", percentile(Kill::outageMillis, 100))
        .put("false_elections", falseElections)
        .put("terms_by_kill", each(Kill::terms))
        .put("all_ready_millis", each(Kill::allReadyMillis))
        .put("back_median_millis", percentile(Kill::backMillis, 50))
        .put("back_max_millis", percentile(Kill::backMillis, 100));
  }

  private List<Long> each(Function<Kill, Long> figure) {
    return kills.stream().map(figure).toList();
  }

  private long percentile(Function<Kill, Long> figure, int percent) {
    return kills.stream().map(figure).sorted().toList().get((kills.size() * percent - 1) / 100);
  }
}
