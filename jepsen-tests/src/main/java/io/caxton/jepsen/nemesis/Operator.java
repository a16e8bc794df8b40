package io.caxton.jepsen.nemesis;

import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.GetNodeResponse;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Whoever keeps the cluster up: does what docs/how-to/node-failures.md says, and nothing else. */
final class Operator {
  private static final Duration START = Duration.ofSeconds(15);
  private static final Duration CATCH_UP = Duration.ofSeconds(60);

  private Operator() {}

  /** Starts a node that is down; if it refuses, the lost-disk rule holds. */
  static void revive(Stage stage, TestNode node) {
    stage.bed().repairDisk(node);
    node.start();
    stage.counters().add("restarts");
    if (!serves(node, START) && !node.isAlive()) {
      stage.counters().add("starts-refused");
      stage.bed().rebuild(node);
      stage.counters().add("rebuilds");
    }
  }

  /**
   * Waits, as before the next node is stopped; one that does not come is a finding.
   *
   * @param how it was started
   */
  static void awaitReady(Stage stage, TestNode node, String how) {
    if (!serves(node, CATCH_UP)) {
      stage
          .findings()
          .add(
              "%s, started with %s, is not ready after %d s; its log ends with: %s"
                  .formatted(node, how, CATCH_UP.toSeconds(), node.lastWords(5)));
    }
  }

  /** False if it ended, or is not ready yet after some time. */
  private static boolean serves(TestNode node, Duration patience) {
    long until = System.nanoTime() + patience.toNanos();
    while (node.isAlive() && System.nanoTime() - until < 0) {
      if (node.raw().view().filter(GetNodeResponse::getReady).isPresent()) {
        return true;
      }
      LockSupport.parkNanos(100_000_000);
    }
    return false;
  }
}
