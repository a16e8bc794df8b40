package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.CaxtonClient;
import io.caxton.jepsen.bug.SeededBugs;
import io.caxton.jepsen.checker.ReplicaAgreement;
import io.caxton.jepsen.checker.StoredTasks;
import io.caxton.jepsen.load.Submitters;
import io.caxton.jepsen.load.TaskLedger;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("consensus")
@Tag("long")
class WrongReplicaTest {
  private static final String BUG = "wrong-once";

  @RegisterExtension final Clusters clusters = new Clusters();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldGiveAReplicaThatDiffersTheStateOfTheOthers(boolean leads) throws Exception {
    // given a cluster of which one node applies one command differently
    TestCluster cluster = clusters.of(3);
    TestNode wrong = cluster.nodes().getFirst();
    wrong.jvmFlags(SeededBugs.jvmFlags(BUG));
    cluster.start();
    CaxtonClient client = clusters.closing(cluster.client());
    while (wrong.id().equals(cluster.awaitLeader().id()) != leads) {
      client.cluster().transferLeadership(Optional.empty()).join();
    }

    // when there is work
    TaskLedger ledger = new TaskLedger();
    Submitters submitters = new Submitters(client, "q", ledger, 4, 50_000, Duration.ofMillis(5));
    Awaitility.await()
        .atMost(Clusters.PATIENCE)
        .until(() -> Files.readString(wrong.log()).contains("is serving requests again"));
    submitters.close();

    // then all have the same, and everything acknowledged is there
    cluster.awaitAllReady();
    ReplicaAgreement.check(cluster.nodes().stream().map(TestNode::raw).toList());
    assertThat(StoredTasks.of(client, "q").keySet()).containsAll(ledger.submitted());
    assertThat(wrong.raw().view().orElseThrow().getRebuilding()).isFalse();
    assertThat(Files.readString(wrong.log())).contains("a majority has");
  }
}
