package io.caxton.server.apart;

import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.state.value.VersionVectors;
import io.caxton.v1.Dot;
import io.caxton.v1.Incident;
import io.caxton.v1.KeptCall;
import io.caxton.v1.MergeApart;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.VersionVector;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * While the node is apart: finds the members that it reaches, and brings them all that it keeps.
 */
final class Copies {
  private static final Logger LOG = LoggerFactory.getLogger(Copies.class);

  private static final long PROBE_MILLIS = 500;
  private static final long COPY_MILLIS = 3_000;
  private static final long PAUSE_MILLIS = 250;

  /**
   * A member that is slower is not counted in the answer. Below the time that clients give a try.
   */
  private static final long WAIT_MILLIS = 700;

  private record Waiter(Dot dot, CompletableFuture<Void> copied) {}

  private final Apart.Node node;
  private final KeptLog log;
  private final Split split;

  // Guarded by this.
  private final Map<String, Peer> peers = new TreeMap<>();
  private final List<Waiter> waiters = new ArrayList<>();

  Copies(Apart.Node node, KeptLog log, Split split) {
    this.node = node;
    this.log = log;
    this.split = split;
  }

  /** Again and again while the node is apart. */
  synchronized void look(ConsensusStatus status) {
    for (NodeAddress member : status.othersThan(node.id())) {
      if (!peers.containsKey(member.getNodeId())) {
        Peer peer = new Peer(member.getNodeId());
        peers.put(peer.id, peer);
        node.blocking().execute(peer);
      }
    }
  }

  /** This node and those that answer it, sorted. */
  synchronized List<String> part() {
    return Stream.concat(
            Stream.of(node.id()),
            peers.values().stream().filter(peer -> peer.reached).map(peer -> peer.id))
        .sorted()
        .toList();
  }

  /** Of a call that is on this node's disk: how many nodes have it, once those that answer have. */
  CompletableFuture<Integer> of(Dot dot) {
    Waiter waiter = new Waiter(dot, new CompletableFuture<>());
    synchronized (this) {
      waiters.add(waiter);
      peers.values().forEach(peer -> peer.news.release());
    }
    answer();
    return waiter
        .copied()
        .completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS)
        .thenApply(done -> nodesWith(dot));
  }

  private synchronized int nodesWith(Dot dot) {
    return 1
        + (int) peers.values().stream().filter(peer -> VersionVectors.has(peer.has, dot)).count();
  }

  private void answer() {
    List<Waiter> done = new ArrayList<>();
    synchronized (this) {
      waiters.removeIf(
          waiter ->
              (waiter.copied().isDone()
                      || peers.values().stream().noneMatch(peer -> peer.owes(waiter.dot())))
                  && done.add(waiter));
    }
    done.forEach(waiter -> waiter.copied().complete(null));
  }

  private final class Peer implements Runnable {
    final String id;
    final Semaphore news = new Semaphore(0);
    volatile boolean tried;
    volatile boolean reached;
    volatile VersionVector has = VersionVector.getDefaultInstance();
    private KeptLog.Place place = KeptLog.Place.FIRST;

    Peer(String id) {
      this.id = id;
    }

    boolean owes(Dot dot) {
      return (reached || !tried) && !VersionVectors.has(has, dot);
    }

    @Override
    public void run() {
      try {
        while (split.isApart() && !node.closing().getAsBoolean()) {
          news.drainPermits();
          reached = exchange();
          tried = true;
          answer();
          if (!reached) {
            Thread.sleep(PAUSE_MILLIS);
          } else if (place.equals(log.end())) {
            news.tryAcquire(PROBE_MILLIS, TimeUnit.MILLISECONDS);
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        synchronized (Copies.this) {
          peers.remove(id);
        }
      }
    }

    /** False if it does not answer, or lacks what came before this node's calls. */
    private boolean exchange() {
      try {
        if (!reached) {
          return send(List.of());
        }
        KeptLog.Read read = log.read(place, Batches.BYTES_MAX);
        List<KeptCall> left =
            Batches.notIn(has, read.calls()).stream()
                .filter(call -> !call.getDot().getOrigin().startsWith(id + '/'))
                .toList();
        if (read.calls().isEmpty()) {
          send(left);
        }
        for (; !left.isEmpty(); left = Batches.notIn(has, left)) {
          if (!send(Batches.first(left, Integer.MAX_VALUE))) {
            return false;
          }
        }
        place = read.next();
        return true;
      } catch (IOException | RuntimeException notReached) {
        if (reached) {
          LOG.info(
              "cannot reach node {} to exchange writes buffered during the network "
                  + "partition: {}",
              id,
              notReached.toString());
        }
        return false;
      }
    }

    private boolean send(List<KeptCall> calls) {
      MergeApart batch =
          MergeApart.newBuilder()
              .addAllCalls(calls)
              .setReport(Incident.newBuilder().setBeganWallMillis(log.sinceWallMillis()))
              .build();
      has =
          Batches.union(
              has,
              node.peers()
                  .copy(id, batch, calls.isEmpty() ? PROBE_MILLIS : COPY_MILLIS)
                  .getDotsList());
      return Batches.notIn(has, calls).isEmpty();
    }
  }
}
