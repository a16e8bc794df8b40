package io.caxton.jepsen.soak;

import io.caxton.client.CaxtonClient;
import io.caxton.jepsen.host.Shell;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.GetNodeResponse;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts, kills and measures the three nodes, and notices when one exits by itself. */
final class SoakNodes implements AutoCloseable {
  /** The heap and collector that bin/caxton chooses for the memory limit in compose.yaml. */
  static final List<String> HEAP_FLAGS =
      List.of(
          "-Xms224m",
          "-Xmx480m",
          "-Xmn80m",
          "-XX:+UseG1GC",
          "-XX:G1HeapRegionSize=4m",
          "-XX:ParallelGCThreads=1");

  private static final Pattern LIVE_BYTES = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

  private final TestCluster cluster;
  private final SoakReport report;
  private final Set<TestNode> killed = new HashSet<>();
  // Keeps kills and measurements from overlapping.
  private final ReentrantLock turn = new ReentrantLock(true);

  SoakNodes(Path folder, SoakReport report) {
    this.report = report;
    cluster =
        new TestCluster(3, folder)
            .set("election-timeout-min-millis", 1_500)
            .set("election-timeout-max-millis", 3_000);
    for (TestNode node : cluster.nodes()) {
      node.jvmFlags(List.of("-XX:-UseSerialGC", "-XX:+UseCompactObjectHeaders"))
          .jvmFlags(HEAP_FLAGS);
    }
  }

  TestCluster cluster() {
    return cluster;
  }

  synchronized void requireNoExit() {
    for (TestNode node : cluster.nodes()) {
      if (!node.isAlive() && !killed.contains(node)) {
        throw new Violation(
            "%s exited with code %d without being killed; %s ends with: %s"
                .formatted(
                    node.id(),
                    node.awaitEnd(Duration.ZERO).orElseThrow(),
                    node.log(),
                    node.lastWords(1)));
      }
    }
  }

  /** Kills and restarts a node. The first node is spared, because a restart would hide a leak. */
  void killOne(CaxtonClient client, Random random) throws InterruptedException {
    TestNode victim = cluster.nodes().get(1 + random.nextInt(2));
    turn.lockInterruptibly();
    try {
      if (random.nextBoolean()) {
        // If the transfer fails, a follower is killed instead.
        client
            .cluster()
            .transferLeadership(Optional.of(victim.id()))
            .exceptionally(error -> "")
            .join();
      }
      String role = cluster.leader().equals(Optional.of(victim)) ? "leader" : "follower";
      kill(victim);
      report.count(role + "_kills");
      report.progress("killed the " + role + " " + victim.id());
      Thread.sleep(random.nextInt(10_000));
      restart(victim);
      awaitReady(victim);
    } finally {
      turn.unlock();
    }
  }

  private synchronized void kill(TestNode node) {
    requireNoExit();
    killed.add(node);
    node.kill();
  }

  private synchronized void restart(TestNode node) {
    node.start();
    killed.remove(node);
  }

  private void awaitReady(TestNode node) throws InterruptedException {
    Duration until = report.elapsed().plus(Retries.PATIENCE);
    while (node.raw().view().filter(GetNodeResponse::getReady).isEmpty()) {
      if (report.elapsed().compareTo(until) > 0) {
        throw new Violation(node.id() + " did not become ready after a restart; see " + node.log());
      }
      Thread.sleep(500);
    }
  }

  Usage measure(CaxtonClient client, Retries retries) throws Exception {
    turn.lockInterruptibly();
    try {
      // A file is deleted only after compaction, once neither retained snapshot lists it.
      for (int i = 0; i < 3; i++) {
        Thread.sleep(3_000);
        for (String address : cluster.clientAddresses()) {
          retries.join("a snapshot", () -> client.cluster().node(address).takeSnapshot());
        }
      }
      Usage usage = new Usage(new TreeMap<>(), new TreeMap<>());
      for (TestNode node : cluster.nodes()) {
        usage.heapMib().put(node.id(), liveHeapBytes(node) >> 20);
        usage.diskMib().put(node.id(), bytes(node.dataDir().toFile()) >> 20);
      }
      return usage;
    } finally {
      turn.unlock();
    }
  }

  /** A histogram follows a full collection, whereas the heap metrics include garbage. */
  private static long liveHeapBytes(TestNode node) throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    String histogram =
        Shell.run(
            jcmd,
            "-J-Dsun.tools.attach.attachTimeout=120000",
            Long.toString(node.pid()),
            "GC.class_histogram");
    Files.writeString(node.log().resolveSibling("heap-histogram.txt"), histogram);
    Matcher total = LIVE_BYTES.matcher(histogram);
    if (!total.find()) {
      throw new IllegalStateException("jcmd did not measure " + node + ": " + histogram);
    }
    return Long.parseLong(total.group(1));
  }

  /** Unlike Files.walk, this tolerates files that the node deletes meanwhile. */
  private static long bytes(File file) {
    File[] children = file.listFiles();
    return children == null ? file.length() : Stream.of(children).mapToLong(SoakNodes::bytes).sum();
  }

  @Override
  public synchronized void close() {
    cluster.close();
  }
}
