package io.caxton.client.node;

import io.caxton.v1.GetNodeResponse;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.concurrent.atomic.AtomicInteger;

/** One node of the cluster as this client knows it: an address and a connection kept warm. */
public final class Node {
  /** Sooner attempts at a killed leader would only take CPU time from the election. */
  private static final long RECONNECT_NANOS = 250_000_000;

  private static final long RESOLVE_NANOS = 2_000_000_000;

  private final String address;
  private final Connections connections;
  private final AtomicInteger shortTries = new AtomicInteger();
  private final AtomicInteger longTries = new AtomicInteger();

  private final MultiplexedCalls multiplexed;
  private volatile ManagedChannel channel;
  private boolean closed;

  /** The latest response to a search. */
  volatile GetNodeResponse described = GetNodeResponse.getDefaultInstance();

  private volatile long openedNanos;

  /** When this node last answered anything, or was first owed an answer. */
  private volatile long heardNanos;

  /** When it last said that it does not lead. */
  private volatile long refusedNanos = Long.MIN_VALUE;

  Node(String address, Connections connections) {
    this.address = address;
    this.connections = connections;
    multiplexed = new MultiplexedCalls(this, connections.timer(), connections.channels().token());
    openedNanos = connections.timer().nanoTime();
    channel = connections.channels().open(address);
  }

  /** Whether the address has led to a cluster in which no node advertises it. */
  boolean mayBeBalancer() {
    return described.getMembersCount() > 1
        && described.getMembersList().stream()
            .noneMatch(member -> member.getClientAddress().equals(address));
  }

  /** A balancer may have led the first connection to a frozen node. */
  boolean isStillConnecting() {
    return described.getNodeId().isEmpty()
        && channel.getState(false) == ConnectivityState.CONNECTING;
  }

  public String address() {
    return address;
  }

  public MultiplexedCalls multiplexed() {
    return multiplexed;
  }

  public ManagedChannel channel() {
    return channel;
  }

  /** A try at the leader begins; a long one is a wait that the node need not answer soon. */
  public void owes(boolean longTry) {
    if (longTry) {
      longTries.getAndIncrement();
    } else if (shortTries.getAndIncrement() == 0) {
      heardNanos = connections.timer().nanoTime();
    }
  }

  public void settled(boolean longTry, boolean answered) {
    (longTry ? longTries : shortTries).decrementAndGet();
    if (answered) {
      heard();
    }
  }

  void heard() {
    heardNanos = connections.timer().nanoTime();
  }

  /** True if it owes an answer and has said nothing for so long. */
  boolean silent(long nowNanos, long silenceNanos) {
    long quiet = nowNanos - heardNanos;
    return (shortTries.get() > 0 && quiet > silenceNanos)
        || (longTries.get() > 0 && quiet > 10 * silenceNanos);
  }

  void refused() {
    refusedNanos = connections.timer().nanoTime();
  }

  boolean refusedWithin(long nanos) {
    return refusedNanos != Long.MIN_VALUE && connections.timer().nanoTime() - refusedNanos < nanos;
  }

  void keepWarm() {
    keepWarm(channel);
  }

  /** Connects when idle, and when connecting failed tries again sooner than gRPC would. */
  private void keepWarm(ManagedChannel warm) {
    ConnectivityState state = warm.getState(true);
    if (!warm.equals(channel) || state == ConnectivityState.SHUTDOWN) {
      return;
    }
    if (state == ConnectivityState.TRANSIENT_FAILURE) {
      connections.later(
          RECONNECT_NANOS,
          () -> {
            if (warm.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
              resolveAgain();
            }
            warm.resetConnectBackoff();
            keepWarm(warm);
          });
    } else {
      warm.notifyWhenStateChanged(
          state,
          () -> {
            if (state == ConnectivityState.READY && warm.equals(channel)) {
              connections.leader().disconnected(this);
            }
            keepWarm(warm);
          });
    }
  }

  /** Replaces the channel, which keeps a host name's address for 30 seconds or while connected. */
  void resolveAgain() {
    boolean literal = address.startsWith("[") || address.matches("[0-9.:]+");
    if (!literal && connections.timer().nanoTime() - openedNanos > RESOLVE_NANOS) {
      reset();
    }
  }

  /** Gives up everything that is under way to this node, and connects anew. */
  synchronized void reset() {
    if (!closed) {
      replace(connections.channels().open(address));
    }
  }

  synchronized void replace(ManagedChannel next) {
    if (closed) {
      next.shutdownNow();

      return;
    }
    ManagedChannel old = channel;
    openedNanos = connections.timer().nanoTime();
    channel = next;
    heard();
    keepWarm();
    old.shutdownNow();
  }

  synchronized ManagedChannel close() {
    closed = true;
    return channel.shutdownNow();
  }

  @Override
  public String toString() {
    return address;
  }
}
