package io.caxton.jepsen;

import static io.caxton.jepsen.AlarmFault.fault;

import io.caxton.jepsen.bug.SeededBugs;
import io.caxton.jepsen.node.NodeShim;
import io.caxton.jepsen.node.SmallDisk;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import java.time.Duration;
import java.util.List;

/** The faults for alarms that take three nodes. */
final class ClusterFaults {
  static final String JOB = "caxton-three";

  private final Clusters clusters;
  private TestCluster cluster;
  private TestNode wrong;

  ClusterFaults(Clusters clusters) {
    this.clusters = clusters;
  }

  List<AlarmFault.Story> stories() {
    return List.of(
        new AlarmFault.Story(
            JOB,
            List.of(
                List.of(fault(this::hangLeadersDisk, "CaxtonDiskHangs")),
                List.of(fault(this::killLeader, "CaxtonNodeDown", "CaxtonIncidentMissedObjective")),
                List.of(
                    fault(this::moveLeadersClock, "CaxtonClockOff"),
                    fault(this::startItWithABug, "CaxtonStateRebuilt").ending("CaxtonNodeDown")),
                List.of(
                    fault(this::passLeadershipAround, "CaxtonLeaderChangesOften")
                        .ending("CaxtonClockOff")),
                List.of(fault(() -> soundFollower().kill(), "CaxtonReplicasDiffer")),
                List.of(fault(() -> wrong.kill(), "CaxtonNoLeader", "CaxtonNodeNotReady")))));
  }

  /** Does not wait for the nodes. Their disk is in memory: the machine's may be full or slow. */
  TestCluster start(NodeShim shim) {
    SmallDisk disk = clusters.closing(SmallDisk.of(clusters.folder().resolve("disk"), 4_000));
    cluster = clusters.of(3).set("failover-objective-millis", 100);
    // The faults are made for whoever leads, which a busy machine must not change.
    cluster.set("election-timeout-min-millis", 1_000).set("election-timeout-max-millis", 1_500);
    for (TestNode node : cluster.nodes()) {
      node.set("data-dir", disk.mount().resolve(node.id()))
          .withShim(shim.controlFor(node.id()))
          .start();
    }
    return cluster;
  }

  void work() {
    cluster.awaitAllReady();
    clusters.closing(new SteadyWork(cluster.client()));
  }

  private void hangLeadersDisk() {
    TestNode leader = cluster.awaitLeader();
    leader.shim().slowSync(Duration.ofMinutes(5));
    cluster.awaitLeaderOtherThan(leader);
    leader.shim().slowSync(Duration.ZERO);
    cluster.awaitAllReady();
  }

  private void killLeader() {
    wrong = cluster.awaitLeader();
    wrong.kill();
  }

  private void moveLeadersClock() {
    cluster.awaitLeader().shim().jumpTo(Duration.ofHours(1));
  }

  /** It differs again after each rebuild: with one sound node left, there is no majority. */
  private void startItWithABug() {
    wrong.jvmFlags(SeededBugs.jvmFlags("non-deterministic-apply")).start();
  }

  /** Seven times: it ends at the node whose clock was never moved. */
  private void passLeadershipAround() {
    TestNode first = cluster.awaitLeader();
    TestNode second = soundFollower();
    first.shim().jumpTo(Duration.ZERO);
    for (int i = 0; i < 7; i++) {
      cluster.transferLeadershipTo(i % 2 == 0 ? second : first);
    }
  }

  private TestNode soundFollower() {
    String leader = cluster.awaitLeader().id();
    return cluster.nodes().stream()
        .filter(node -> !node.id().equals(leader) && !node.id().equals(wrong.id()))
        .findFirst()
        .orElseThrow();
  }
}
