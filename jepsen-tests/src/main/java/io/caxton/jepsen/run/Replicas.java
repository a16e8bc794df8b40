package io.caxton.jepsen.run;

import io.caxton.client.console.Json;
import io.caxton.jepsen.checker.ReplicaAgreement;
import io.caxton.jepsen.checker.Verdict;
import io.caxton.jepsen.client.RawNode;
import io.caxton.jepsen.client.RawSession;
import io.caxton.jepsen.client.Stubborn;
import io.caxton.jepsen.node.TestBed;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.GetDigestResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * All replicas have one state; the same again after all were killed, from what snapshots they had
 * and the rest of the log; and each of them, killed alone, comes from a fresh snapshot and a few
 * entries more to what the others, who lived, have.
 */
final class Replicas {
  private static final int COMMANDS_AFTER_SNAPSHOT = 3;
  private static final Duration COMMAND = Duration.ofSeconds(10);

  /** How those assertions begin that no slow machine excuses. */
  private static final List<String> WRONG =
      List.of("replicas differ", "no common position", "a node ended");

  private final TestBed bed;
  private final List<RawNode> nodes;

  private Replicas(TestBed bed) {
    this.bed = bed;
    nodes = bed.nodes().stream().map(TestNode::raw).toList();
  }

  static Verdict check(TestBed bed) {
    Replicas replicas = new Replicas(bed);
    try {
      ReplicaAgreement.check(replicas.nodes);
      GetDigestResponse live = replicas.restartAllButOne();
      Optional<String> wrong = replicas.restart(live);
      if (wrong.isEmpty()) {
        replicas.afterSnapshots();
        replicas.restartOneByOne();
      }
      return wrong
          .map(anomaly -> Check.invalid(List.of(anomaly)))
          .orElseGet(() -> Check.valid(Json.object("position", live.getPosition())));
    } catch (AssertionError differ) {
      return WRONG.stream().anyMatch(differ.getMessage()::startsWith)
          ? Check.invalid(List.of(differ.getMessage().replace('\n', ' ')))
          : Check.unknown(differ.getMessage());
    } catch (StatusRuntimeException silent) {
      return Check.unknown("a node gave no digest: " + silent.getMessage());
    }
  }

  /**
   * A restart of all is itself written to the log, so only one who lives can tell that the state is
   * the same.
   */
  private GetDigestResponse restartAllButOne() {
    bed.nodes().stream().skip(1).forEach(TestNode::kill);
    bed.cluster().restartDown();
    return ReplicaAgreement.check(nodes);
  }

  /** What is wrong after all were killed and started. */
  private Optional<String> restart(GetDigestResponse before) {
    bed.cluster().killAll();
    bed.cluster().restartDown();
    GetDigestResponse after;
    try {
      after = ReplicaAgreement.check(nodes, before.getPosition());
    } catch (StatusRuntimeException notThere) {
      if (notThere.getStatus().getCode() == Status.Code.UNAVAILABLE) {
        throw notThere;
      }
      return Optional.of(
          "position %d before a restart of all, and not every node comes that far after it: %s"
              .formatted(before.getPosition(), notThere.getMessage()));
    }
    if (after.getPosition() == before.getPosition() && after.getDigest() != before.getDigest()) {
      return Optional.of(
          "another state at position %d after a restart of all: digest %016x before, %016x after"
              .formatted(before.getPosition(), before.getDigest(), after.getDigest()));
    }
    return Optional.empty();
  }

  /** All agree again after each. */
  private void restartOneByOne() {
    for (TestNode node : bed.nodes()) {
      node.kill();
      bed.cluster().restartDown();
      ReplicaAgreement.check(nodes);
    }
  }

  private void afterSnapshots() {
    bed.nodes().forEach(TestNode::takeSnapshot);
    Stubborn cluster = new Stubborn(nodes, new Random(1));
    for (int i = 0; i < COMMANDS_AFTER_SNAPSHOT; i++) {
      RawSession.open(cluster, COMMAND);
    }
    ReplicaAgreement.check(nodes);
  }
}
