package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.jepsen.checker.ReplicaAgreement;
import io.caxton.jepsen.client.RawAnswer;
import io.caxton.jepsen.client.RawError;
import io.caxton.jepsen.client.RawNode;
import io.caxton.jepsen.client.RawSession;
import io.caxton.jepsen.node.ReleasedBuild;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.jepsen.released.TestedReleases;
import io.caxton.jepsen.sample.BadCall;
import io.caxton.jepsen.sample.Sample;
import io.caxton.jepsen.sample.Samples;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetNodeResponse;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes of the released build and of this one in one cluster, on the same data. */
@Tag("compatibility")
@Tag("long")
class UpgradeTest {

  private static final Optional<ReleasedBuild> TODAY = Optional.empty();

  @RegisterExtension final Clusters clusters = new Clusters();

  private TestCluster cluster;
  private Ask ask;
  private int submitted;

  @BeforeEach
  void requireUnpackers() {
    Needs.programs("tar", "xz");
  }

  /** The first release lacks many of the calls that are sent. */
  static Stream<ReleasedBuild> releases() {
    return TestedReleases.ofThisTier().stream().filter(build -> build != ReleasedBuild.FIRST);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void shouldKeepDigestsEqualThroughARollingUpgradeWithRejectedRequests(ReleasedBuild build) {
    cluster = clusters.withSteadyLeader(3);
    cluster.nodes().forEach(node -> node.runOn(Optional.of(build)));
    CaxtonClient client = clusters.closing(cluster.start().client());
    ask = new Ask(client);
    submit();

    for (TestNode node : cluster.nodes()) {

      restart(node, TODAY);
      reject("after-" + node.id());
      agree();
    }
    int level = CaxtonException.join(client.cluster().raiseFeatureLevel(0));
    submit();

    assertThat(level).isGreaterThan(build.featureLevel());
    assertThat(ask.queue("upgraded").getSubmittedTotal()).isEqualTo(submitted);
    agree();
  }

  @ParameterizedTest
  @EnumSource
  void shouldTakeSnapshotsOfTheOtherBuildUntilTheLevelIsRaised(ReleasedBuild build) {
    Optional<ReleasedBuild> released = Optional.of(build);
    // given a cluster of the released build
    // No log is kept for a node that is away: one segment is more than twice this.
    cluster = clusters.of(3).set("snapshot-log-bytes", 1 << 20);
    cluster.nodes().forEach(node -> node.runOn(released));
    CaxtonClient client = clusters.closing(cluster.start().client());
    ask = new Ask(client);
    submit();

    // when a node is upgraded that needs a snapshot of the others
    TestNode first = cluster.anyFollower();
    first.terminate();
    assertThat(first.awaitEnd(Clusters.PATIENCE)).isPresent();
    comesBySnapshot(first, TODAY, cluster.awaitLeader());

    // and gives one, as the leader, to a released one that was killed
    TestNode second = neither(first, cluster.awaitLeader());
    second.kill();
    comesBySnapshot(second, released, first);

    // and goes back to the released build on its own data, then all are upgraded
    restart(first, released);
    cluster.nodes().forEach(node -> restart(node, TODAY));
    assertThat(ask.queue("upgraded").getSubmittedTotal()).isEqualTo(submitted);

    // then only the raised level keeps the released build out
    int level = CaxtonException.join(client.cluster().raiseFeatureLevel(0));
    assertThat(level).isGreaterThan(build.featureLevel());
    await()
        .until(
            () -> cluster.nodes().stream().allMatch(node -> view(node).getFeatureLevel() == level));
    agree();
    first.kill();
    assertThat(first.runOn(released).startRefused(Map.of())).isNotZero();
    first.runOn(TODAY).start();
    agree();
  }

  /** Sends valid and invalid calls of every kind. Their responses stay in the replicated state. */
  private void reject(String fleet) {
    RawNode leader = cluster.awaitLeader().raw();
    Samples samples = new Samples(RawSession.open(leader)::next, fleet);
    List<RawAnswer> answers = new ArrayList<>();
    for (Sample<?> sample : samples.all()) {
      // One call for each reason is enough. SESSION_EXPIRED is never stored.
      Set<ErrorReason> covered = EnumSet.of(ErrorReason.SESSION_EXPIRED);
      for (BadCall bad : sample.misfits()) {
        if (covered.add(bad.reason())) {
          answers.add(bad.call().send(leader));
        }
      }
      sample.misfitItems().forEach(bad -> answers.add(bad.call().send(leader)));
      answers.add(samples.send(sample.name(), leader).answer());
      answers.add(samples.send(sample.name(), leader).answer());
    }

    assertThat(
            answers.stream()
                .flatMap(answer -> answer.error().stream())
                .map(RawError::reason)
                .distinct())
        .hasSizeGreaterThan(10);
  }

  /** It is down, and the others throw away the log that it misses. */
  private void comesBySnapshot(TestNode away, Optional<ReleasedBuild> build, TestNode giver) {
    submit();
    // A new term closes the segment, which can be purged then.
    cluster.transferLeadershipTo(neither(away, giver));
    cluster.transferLeadershipTo(giver);
    // It is kept from the older of two snapshots on, as far as that was known at the newest.
    for (int i = 0; i < 3; i++) {
      submit();
      cluster.nodes().stream().filter(node -> node != away).forEach(TestNode::takeSnapshot);
    }
    away.runOn(build).start();
    await(away.id() + " to install a snapshot")
        .atMost(Clusters.PATIENCE)
        .until(() -> view(away).getSnapshotsInstalled() > 0);
    agree();
  }

  private TestNode neither(TestNode one, TestNode other) {
    return cluster.nodes().stream()
        .filter(node -> node != one && node != other)
        .findFirst()
        .orElseThrow();
  }

  private void restart(TestNode node, Optional<ReleasedBuild> build) {
    node.terminate();
    assertThat(node.awaitEnd(Clusters.PATIENCE)).isPresent();
    submit();
    node.runOn(build).start();
    agree();
  }

  private void agree() {
    cluster.awaitAllReady();
    ReplicaAgreement.check(cluster.nodes().stream().map(TestNode::raw).toList());
  }

  private void submit() {
    for (int i = 0; i < 20; i++) {
      ask.submit("task-" + submitted++, "upgraded");
    }
  }

  private static GetNodeResponse view(TestNode node) {
    return node.raw().view().orElse(GetNodeResponse.getDefaultInstance());
  }
}
