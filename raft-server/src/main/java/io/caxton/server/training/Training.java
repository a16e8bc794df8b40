package io.caxton.server.training;

import io.caxton.server.command.ServerProcess;
import io.caxton.server.config.Config;
import io.caxton.server.config.PlainFlags;
import io.caxton.server.node.NodeServer;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.NodeRole;
import io.caxton.v1.TakeSnapshotRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A short life of three nodes in one JVM, so that the JVM can remember which classes and methods a
 * server needs: a server that starts from that memory uses about half the processor time until it
 * serves. bin/caxton runs it once after each build.
 */
public final class Training {
  private static final int NODES = 3;
  private static final long MILLIS = 6_000;
  private static final int TRIES_MAX = 5;
  private static final long LEADER_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Path directory;
  private final List<Integer> ports;

  private Training(Path directory, List<Integer> ports) {
    this.directory = directory;
    this.ports = ports;
  }

  public static int run() throws IOException {
    ServerProcess.prepare();
    // The cache only saves time, so a training that hangs must not keep a server from starting.
    CompletableFuture.delayedExecutor(3, TimeUnit.MINUTES)
        .execute(() -> Runtime.getRuntime().halt(1));
    Path directory = Files.createTempDirectory("caxton-training");
    try {
      new Training(directory, freePorts(NODES * 2)).live();
      return 0;
    } finally {
      delete(directory);
    }
  }

  /** And comes back from its snapshot and the log behind it, as after a crash. */
  private void live() {
    life(
        channel -> {
          new TrainingLoad(channel).run(MILLIS);
          ClusterGrpc.newBlockingStub(channel)
              .takeSnapshot(TakeSnapshotRequest.getDefaultInstance());
          new TrainingLoad(channel).run(MILLIS / 6);
        });
    life(channel -> new TrainingLoad(channel).run(MILLIS / 6));
  }

  private void life(Consumer<ManagedChannel> work) {
    List<CompletableFuture<NodeServer>> starting = new ArrayList<>();
    for (int node = 0; node < NODES; node++) {
      Config config = config(node);
      starting.add(
          CompletableFuture.supplyAsync(
              () -> NodeServer.start(config), Thread::startVirtualThread));
    }
    List<NodeServer> nodes =
        new ArrayList<>(starting.stream().map(CompletableFuture::join).toList());
    try {
      onLeader(nodes, work);
      // Otherwise the first failover would have to load its classes.
      NodeServer leader = awaitLeader(nodes);
      nodes.remove(leader);
      leader.close();
      awaitLeader(nodes);
    } finally {
      nodes.forEach(NodeServer::close);
    }
  }

  /** Again after an election: what a training leaves out is slow in every server. */
  private static void onLeader(List<NodeServer> nodes, Consumer<ManagedChannel> work) {
    for (int tries = 1; ; tries++) {
      ManagedChannel channel = connect(awaitLeader(nodes));
      try {
        work.accept(channel);
        nodes.forEach(node -> HttpTrainingLoad.run(node.adminAddress(), MILLIS / 6));
        return;
      } catch (RuntimeException e) {
        if (tries == TRIES_MAX) {
          throw e;
        }
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private Config config(int node) {
    String peers =
        IntStream.range(0, NODES)
            .mapToObj(
                n ->
                    "n%d=127.0.0.1:%d/127.0.0.1:%d"
                        .formatted(n, ports.get(n), ports.get(n + NODES)))
            .collect(Collectors.joining(","));
    return Config.read(
        Optional.empty(),
        Map.of("CAXTON_HOME", directory.toString()),
        PlainFlags.of(
                List.of(
                    "--node-id=n" + node,
                    "--peers=" + peers,
                    "--data-dir=" + directory.resolve("n" + node),
                    "--client-address=127.0.0.1:" + ports.get(node),
                    "--raft-address=127.0.0.1:" + ports.get(node + NODES),
                    // Three nodes in one cold JVM are slow.
                    "--election-timeout-min-millis=600",
                    "--election-timeout-max-millis=1200",
                    "--write-timeout-millis=30000",
                    "--bootstrap"))
            .orElseThrow());
  }

  private static ManagedChannel connect(NodeServer node) {
    return NettyChannelBuilder.forTarget(node.clientAddress()).usePlaintext().build();
  }

  private static NodeServer awaitLeader(List<NodeServer> nodes) {
    long beganNanos = System.nanoTime();
    while (System.nanoTime() - beganNanos < LEADER_NANOS_MAX) {
      for (NodeServer node : nodes) {
        ManagedChannel channel = connect(node);
        GetNodeResponse view =
            ClusterGrpc.newBlockingStub(channel).getNode(GetNodeRequest.getDefaultInstance());
        channel.shutdownNow();
        if (view.getRole() == NodeRole.NODE_ROLE_LEADER
            && view.getReady()
            && view.getFeatureLevel() == FeatureLevel.NEWEST) {
          return node;
        }
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
    throw new IllegalStateException(
        "the temporary cluster that builds the JVM start-up cache elected no leader");
  }

  private static List<Integer> freePorts(int count) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < count; i++) {
        sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      }
      return sockets.stream().map(ServerSocket::getLocalPort).toList();
    } finally {
      for (ServerSocket socket : sockets) {
        socket.close();
      }
    }
  }

  private static void delete(Path directory) throws IOException {
    try (var files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }
}
