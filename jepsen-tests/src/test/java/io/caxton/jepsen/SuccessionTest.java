package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A leader whose process ends is replaced long before any time-out would miss it. */
@Tag("consensus")
@Tag("long")
class SuccessionTest {
  private static final int TIMEOUT_MILLIS = 5_000;

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldReplaceAKilledLeaderByOneElectionWithoutATimeOut() {
    // given
    TestCluster cluster =
        clusters
            .of(3)
            .set("election-timeout-min-millis", TIMEOUT_MILLIS)
            .set("election-timeout-max-millis", 2 * TIMEOUT_MILLIS)
            .start();
    Ask ask = new Ask(clusters.closing(cluster.client()));
    ask.submit("before", "succeeded");
    cluster.awaitAllReady();
    TestNode old = cluster.awaitLeader();
    long term = old.raw().view().orElseThrow().getTerm();

    // when
    old.kill();

    // then
    TestNode next = cluster.awaitLeaderOtherThan(old);
    ask.submit("after", "succeeded");
    assertThat(next.raw().view().orElseThrow().getTerm()).isEqualTo(term + 1);
    assertThat(next.lastWords(200)).contains("the leader " + old.id() + " is gone");
    assertThat(ask.queue("succeeded").getSubmittedTotal()).isEqualTo(2);
  }
}
