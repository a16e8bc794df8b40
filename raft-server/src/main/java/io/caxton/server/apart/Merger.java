package io.caxton.server.apart;

import io.caxton.server.access.Principal;
import io.caxton.state.apart.Sums;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.frame.Priority;
import io.caxton.state.result.Result;
import io.caxton.state.view.State;
import io.caxton.v1.Command;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.IncidentPhases;
import io.caxton.v1.KeptCall;
import io.caxton.v1.MergeApart;
import io.caxton.v1.MergeStepsRequest;
import io.caxton.v1.VersionVector;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * On the leader: proposes what was done apart, one batch at a time and at a set pace, so that the
 * majority's own calls hardly notice. Its callers may wait.
 */
public final class Merger {
  /** Throws unless this node leads and has room. */
  @FunctionalInterface
  public interface Log {
    CompletableFuture<Result> propose(Command command, Priority priority);
  }

  /** A million in 19 s. */
  static final long NANOS_AN_ITEM = 19_000;

  private final Log log;
  private final Supplier<State> state;
  private final LongSupplier wallClock;
  private final long objectiveMillis;
  private final ReentrantLock turn = new ReentrantLock(true);

  Merger(Log log, Apart.Node node) {
    this.log = log;
    state = node.state();
    wallClock = node.wallClock();
    objectiveMillis = node.objectiveMillis();
  }

  /** Of a node. Gives what the state has of the batch's origins. */
  public VersionVector merge(MergeApart batch) {
    turn.lock();
    try {
      List<KeptCall> calls = Batches.notIn(state.get().header().getMerged(), batch.getCallsList());
      // Each node of a part brings the same calls, and sums cannot be taken apart.
      boolean whole = !batch.hasSummedChanges() || calls.size() == batch.getCallsCount();
      if (whole && (!calls.isEmpty() || !batch.getReport().getOpen())) {
        long began = System.nanoTime();
        propose(batch.toBuilder().clearCalls().addAllCalls(calls), Priority.NEW_WORK).join();
        long items = calls.stream().mapToLong(Sums::items).sum();
        LockSupport.parkNanos(began + items * NANOS_AN_ITEM - System.nanoTime());
      }
      return Batches.within(batch.getCallsList(), state.get().header().getMerged());
    } finally {
      turn.unlock();
    }
  }

  /**
   * Of an agent, which waits for it to go on: also in a cluster that is full, which the agent may
   * empty.
   */
  public CompletableFuture<Result> merge(MergeStepsRequest steps) {
    Incident.Builder report =
        Incident.newBuilder()
            .setKind(IncidentKind.INCIDENT_KIND_REJOINED)
            .setSubject(Fleets.nameOf(steps.getFleet()) + '/' + steps.getAgentId())
            .setBeganWallMillis(
                Math.max(0, wallClock.getAsLong() - steps.getApartMillis() - steps.getBackMillis()))
            .setAwayMillis(steps.getApartMillis())
            .setObjectiveMillis(objectiveMillis)
            .setPhases(IncidentPhases.newBuilder().setReconciliationMillis(steps.getBackMillis()))
            .setOpen(steps.getMore());
    return propose(
        MergeApart.newBuilder().addCalls(KeptCall.newBuilder().setSteps(steps)).setReport(report),
        Priority.ORDINARY);
  }

  private CompletableFuture<Result> propose(MergeApart.Builder batch, Priority priority) {
    return log.propose(Principal.command().setMergeApart(batch).build(), priority);
  }
}
