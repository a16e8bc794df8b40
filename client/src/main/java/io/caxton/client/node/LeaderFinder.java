package io.caxton.client.node;

import io.caxton.client.failure.CallFailure;
import io.caxton.client.failure.Pauses;
import io.caxton.v1.Apartness;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetNodeResponse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Knows who leads. While nobody does, requests wait here and one search asks the nodes on behalf of
 * all: a thousand calls that lost their leader must not become a thousand calls a pause each, in
 * the middle of an election.
 */
public final class LeaderFinder implements NodeChoice {
  /** A request without a node to go to. */
  public interface Waiting {
    /** There may be a leader, or the deadline has passed. */
    void next();

    boolean overdue(long nowNanos);

    /** It can go on without a leader. */
    boolean hasNode();
  }

  /** A hint to a node that refused so recently is out of date: ask everybody instead. */
  private static final long HINT_DOUBTFUL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * A leader of an older term finds out by then that it leads no more. Who still says so leads
   * another cluster at the same addresses: one that was set up anew, or restored.
   */
  private static final long OLD_TERM_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A node that leads in a term below one that this client has seen. */
  private record Doubted(Node node, long term, long sinceNanos) {
    boolean isTheSame(Node other, long itsTerm) {
      return node == other && term == itsTerm;
    }
  }

  private final Connections connections;
  private final ClientTimer timer;
  private final long silenceNanos;
  private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
  private final List<Consumer<Node>> listeners = new CopyOnWriteArrayList<>();

  private volatile Optional<Node> leader = Optional.empty();

  // Guarded by this.
  private LeaderSearch search;
  private long term;
  private long searchedSinceNanos;
  private final Map<Node, Apartness> apart = new HashMap<>();
  private Optional<Doubted> doubted = Optional.empty();
  private long foundNanos;

  LeaderFinder(Connections connections, long silenceNanos) {
    this.connections = connections;
    this.silenceNanos = silenceNanos;
    timer = connections.timer();
    foundNanos = timer.nanoTime() - HINT_DOUBTFUL_NANOS;
  }

  @Override
  public Optional<Node> pick() {
    return leader;
  }

  @Override
  public long failedNanos(Node node, CallFailure failure, int tries) {
    if (failure.reason() == ErrorReason.NOT_LEADER) {
      node.refused();
    }
    synchronized (this) {
      if (leader.isPresent() && leader.get() == node) {
        leader = Optional.empty();
      }
      if (leader.isEmpty()) {
        hinted(node, failure).ifPresentOrElse(this::lead, this::search);
      }
    }
    return 0;
  }

  private Optional<Node> hinted(Node node, CallFailure failure) {
    String address = failure.details().getOrDefault("leader_address", "");
    if (failure.reason() != ErrorReason.NOT_LEADER || address.isEmpty() || node.mayBeBalancer()) {
      return Optional.empty();
    }
    Node hinted = connections.nodes().at(address);
    return hinted == node
            || connections.guard().isForeign(address)
            || hinted.refusedWithin(HINT_DOUBTFUL_NANOS)
        ? Optional.empty()
        : Optional.of(hinted);
  }

  /** gRPC reconnects silently, but another cluster's node may have the address by then. */
  synchronized void disconnected(Node node) {
    if (leader.isPresent() && leader.get() == node && !connections.closed()) {
      leader = Optional.empty();
      search();
    }
  }

  /** The failure of every request, if the addresses named two clusters from the start. */
  public Optional<CallFailure> rejection() {
    return connections
        .guard()
        .rejection()
        .map(why -> CallFailure.refused(ErrorReason.INVALID_ARGUMENT, "addresses", why));
  }

  /** As {@link #rejection()}, for a caller that has asked the nodes before the search did. */
  public Optional<CallFailure> rejection(Map<String, GetNodeResponse> viewsByAddress) {
    connections.guard().compare(viewsByAddress);
    return rejection();
  }

  /** Adds to a timeout's message that another cluster responded, if one did. */
  public String explain(String timeout) {
    return connections.guard().warning().map(mixed -> timeout + "; " + mixed).orElse(timeout);
  }

  /** Asks the others, while requests still go to the node that is late. */
  @Override
  public synchronized void late(Node node) {
    search();
  }

  /** Takes a request until there is a leader or its deadline has passed; then calls its next(). */
  public void await(Waiting request) {
    waiting.add(request);
    if (leader.isPresent()) {
      resume();
    } else {
      search();
    }
  }

  public synchronized void search() {
    if (search == null && !connections.closed() && rejection().isEmpty()) {
      long rest = foundNanos + Pauses.shortNanos() - timer.nanoTime();
      connections.guard().beginSearch();
      search = new LeaderSearch(connections, this);
      searchedSinceNanos = timer.nanoTime();
      timer.later(Math.max(0, rest), search::start);
    }
  }

  /** A node says that it leads in this term and is ready. */
  void found(LeaderSearch by, Node node, long itsTerm) {
    synchronized (this) {
      if (search != by || (itsTerm < term && !persists(node, itsTerm))) {
        return;
      }
      by.stop();
      search = null;
      apart.clear();
      doubted = Optional.empty();
      term = itsTerm;
      foundNanos = timer.nanoTime();
      leader = Optional.of(node);
    }
    announce(node);
    tick(timer.nanoTime());
  }

  synchronized void described(LeaderSearch by, Node node, GetNodeResponse answer) {
    if (search == by && answer.hasApart()) {
      apart.put(node, answer.getApart());
    } else {
      apart.remove(node);
    }
  }

  synchronized void notApart(Node node) {
    apart.remove(node);
  }

  /**
   * While no leader is found: of the nodes that say they are apart, the one with the newest state.
   */
  public synchronized Optional<Node> apartNode() {
    return apart.keySet().stream()
        .max(
            Comparator.comparingLong((Node node) -> apart.get(node).getPosition())
                .thenComparing(Node::address));
  }

  /** What that node says of its part. */
  public synchronized Optional<Apartness> split() {
    return apartNode().map(apart::get);
  }

  /** For how long no node has said that it leads, although all were asked; 0 while one does. */
  public synchronized long leaderlessNanos() {
    return search == null ? 0 : timer.nanoTime() - searchedSinceNanos;
  }

  private boolean persists(Node node, long itsTerm) {
    long now = timer.nanoTime();
    if (doubted.filter(before -> before.isTheSame(node, itsTerm)).isEmpty()) {
      doubted = Optional.of(new Doubted(node, itsTerm, now));
    }
    return now - doubted.get().sinceNanos() > OLD_TERM_NANOS;
  }

  /** By a hint; told from the timer, because this holds the lock. */
  synchronized boolean isSearching() {
    return search != null;
  }

  private void lead(Node node) {
    leader = Optional.of(node);
    timer.later(0, () -> announce(node));
  }

  private void announce(Node node) {
    listeners.forEach(listener -> listener.accept(node));
    resume();
  }

  private void resume() {
    Waiting request;
    while (leader.isPresent() && (request = waiting.poll()) != null) {
      request.next();
    }
  }

  /** Called every now and then by the timer. */
  public void tick(long nowNanos) {
    for (Node node : connections.nodes().all()) {
      if (node.silent(nowNanos, silenceNanos)) {
        silent(node);
      }
    }
    for (Waiting request : waiting) {
      if ((request.overdue(nowNanos)
              || connections.closed()
              || rejection().isPresent()
              || request.hasNode())
          && waiting.remove(request)) {
        request.next();
      }
    }
  }

  private void silent(Node node) {
    Optional<Node> leads = leader;
    if (leads.isEmpty() || leads.get() == node) {
      late(node);
    } else {
      // What a leader of the past still owes is asked for at the new one, not waited for.
      node.reset();
    }
  }

  /** Told on a network or timer thread whenever there is a leader. */
  public void onLeader(Consumer<Node> listener) {
    listeners.add(listener);
  }

  public void forget(Consumer<Node> listener) {
    listeners.remove(listener);
  }
}
