package io.caxton.client.node;

import io.grpc.ManagedChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * The nodes of one cluster, connections to them, who leads, and the timer that looks after them.
 */
public final class Connections implements AutoCloseable {
  private static final long TICK_MILLIS = 50;

  /** How soon changed certificates and tokens are seen. */
  private static final long TLS_SECONDS = 5;

  private final ClientTimer timer;

  /** Holds no thread of its own, so there is nothing to shut down. */
  private final ExecutorService virtual = Executors.newVirtualThreadPerTaskExecutor();

  private final Channels channels;
  private final Nodes nodes;
  private final ClusterGuard guard;
  private final LeaderFinder leader;
  private final HomeNode home;
  private volatile int featureLevel;
  private volatile boolean closed;

  public Connections(ClientConfig config, ClientTimer timer) {
    this.timer = timer;
    channels = new Channels(config.tls(), config.token(), virtual);
    nodes = new Nodes(this);
    guard = new ClusterGuard(config.addresses(), timer);
    leader = new LeaderFinder(this, config.silence().toNanos());
    config.addresses().forEach(nodes::at);
    home = new HomeNode(nodes, guard, leader);
    timer.every(
        TimeUnit.SECONDS.toNanos(TLS_SECONDS), () -> virtual.execute(channels::refreshCredentials));
    config.discovery().ifPresent(this::discoverLater);
  }

  private void discoverLater(Supplier<List<String>> discovery) {
    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, virtual)
        .execute(() -> discover(discovery));
  }

  private void discover(Supplier<List<String>> discovery) {
    if (closed) {
      return;
    }
    try {
      if (leader.isSearching()) {
        ClientConfig.parse(discovery.get()).stream()
            .takeWhile(address -> !closed)
            .forEach(address -> guard.discovered(nodes.at(address).address()));
      }
    } catch (RuntimeException e) {
      System.getLogger("io.caxton.client")
          .log(System.Logger.Level.WARNING, "discovery failed: " + e);
    }
    discoverLater(discovery);
  }

  /** Looks for the leader, and calls this every now and then with the time. */
  public void start(LongConsumer tick) {
    timer.every(TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS), () -> tick.accept(timer.nanoTime()));
    leader.search();
  }

  public ClientTimer timer() {
    return timer;
  }

  public Channels channels() {
    return channels;
  }

  public Nodes nodes() {
    return nodes;
  }

  public LeaderFinder leader() {
    return leader;
  }

  ClusterGuard guard() {
    return guard;
  }

  public HomeNode home() {
    return home;
  }

  /** Of the cluster, as a leader told last; 0 before one was found. It only rises. */
  public int featureLevel() {
    return featureLevel;
  }

  /** A leader says so. */
  public void atLevel(int level) {
    featureLevel = level;
  }

  /** For what may block, such as listeners of streams. */
  public ExecutorService virtual() {
    return virtual;
  }

  public boolean closed() {
    return closed;
  }

  /**
   * Runs it on the timer thread. What waits when the client is closed still has its turn, for
   * somebody may wait for its end; what comes later runs at once and in no order.
   */
  public void later(long nanos, Runnable run) {
    timer.later(nanos, run);
  }

  /** Ends all calls under way; nothing new is sent. */
  public void disconnect() {
    closed = true;
    nodes.all().forEach(Node::close);
  }

  @Override
  public void close() {
    disconnect();
    timer.shutdown();
    for (Node node : nodes.all()) {
      awaitEnd(node.close());
    }
    channels.close();
  }

  private static void awaitEnd(ManagedChannel channel) {
    try {
      channel.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
