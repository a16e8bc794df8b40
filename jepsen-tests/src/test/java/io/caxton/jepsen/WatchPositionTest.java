package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.WatchRequest;
import io.caxton.v1.WatchResponse;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A follower asks the leader whether a position exists. */
@Tag("api")
@Tag("long")
class WatchPositionTest {
  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldRejectAFuturePositionAtEveryNode() {
    TestCluster cluster = clusters.of(2).start();
    cluster.awaitAllReady();
    for (TestNode node : cluster.nodes()) {
      Iterator<WatchResponse> watch =
          node.raw()
              .watches()
              .withDeadlineAfter(30, TimeUnit.SECONDS)
              .watch(WatchRequest.newBuilder().setFromPosition(999_999_999).build());
      assertThatThrownBy(() -> watch.forEachRemaining(progress -> {}))
          .hasMessageContaining("this cluster is at position");
    }
  }
}
