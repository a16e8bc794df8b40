package io.caxton.server.incident;

import com.google.protobuf.TextFormat;
import io.caxton.server.consensus.Consensus;
import io.caxton.server.engine.LiveState;
import io.caxton.server.peer.PeerViews;
import io.caxton.server.propose.Proposer;
import io.caxton.state.frame.Priority;
import io.caxton.state.view.State;
import io.caxton.v1.Command;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.NoOp;
import io.caxton.v1.Reply;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows incidents for as long as this node leads in one term; each has a thread that may wait.
 */
public final class Reporter {
  private static final Logger LOG = LoggerFactory.getLogger(Reporter.class);

  /**
   * What it needs of the node.
   *
   * @param inherited the last record of the leaders before this one
   * @param connectedAgents how many have a stream here
   */
  public record Node(
      String id,
      Consensus consensus,
      Proposer proposer,
      Supplier<State> state,
      Supplier<LiveState.LastWrite> inherited,
      PeerViews peers,
      LongSupplier connectedAgents,
      LongSupplier wallClock,
      long failoverObjectiveMillis,
      long recoveryObjectiveMillis,
      Executor blocking) {}

  private final Node node;
  private volatile boolean over;

  Reporter(Node node) {
    this.node = node;
  }

  Node node() {
    return node;
  }

  /** Monotonic. */
  static long nowMillis() {
    return System.nanoTime() / 1_000_000;
  }

  /** What is still open is left to the next leader. */
  void end() {
    over = true;
  }

  CompletableFuture<Void> follow(Runnable incident) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            incident.run();
          } catch (RuntimeException e) {
            if (!over) {
              LOG.warn("stopped tracking an incident because of an error", e);
            }
          }
        },
        node.blocking());
  }

  /** Throws once the term is over. */
  void pause(long millis) {
    LockSupport.parkNanos(millis * 1_000_000);
    if (over) {
      throw new CancellationException();
    }
  }

  /** A row of what began so long ago. */
  Incident.Builder row(IncidentKind kind, String subject, long agoMillis) {
    return Incident.newBuilder()
        .setKind(kind)
        .setSubject(subject)
        .setBeganWallMillis(node.wallClock().getAsLong() - agoMillis)
        .setObjectiveMillis(
            kind == IncidentKind.INCIDENT_KIND_LEADER_LOST
                ? node.failoverObjectiveMillis()
                : node.recoveryObjectiveMillis());
  }

  List<Incident> open(IncidentKind kind) {
    return node.state().get().header().getIncidentLog().getIncidentsList().stream()
        .filter(row -> row.getOpen() && row.getKind() == kind)
        .toList();
  }

  /** How long a write takes now. */
  long writeMillis() {
    long began = nowMillis();
    write(Command.newBuilder().setNoOp(NoOp.getDefaultInstance()).build());
    return nowMillis() - began;
  }

  void record(Incident.Builder row) {
    Incident kept = write(Command.newBuilder().setRecordIncident(row).build()).getRecordIncident();
    LOG.info(
        "incident {}", TextFormat.printer().emittingSingleLine(true).printToString(kept).strip());
  }

  private Reply write(Command command) {
    while (true) {
      try {
        return node.proposer().propose(command, Priority.FINISHING).join().reply();
      } catch (CompletionException notNow) {
        pause(100);
      }
    }
  }
}
