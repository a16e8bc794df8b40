package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.ChangeMembersRequest;
import io.caxton.v1.ChangeMembersResponse;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.NodeAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("consensus")
@Tag("long")
class ListenerTest {
  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldVoteOnlyWhenItSaysThatItIsReady() {
    // given one that has all of the log
    TestCluster cluster = clusters.of(1).start();
    TestNode leader = cluster.awaitLeader();
    CaxtonClient client = clusters.closing(cluster.client());
    TestNode added = cluster.join("n2", clusters.folder());
    NodeAddress address =
        NodeAddress.newBuilder()
            .setNodeId(added.id())
            .setClientAddress(added.addresses().client())
            .setRaftAddress(added.addresses().raft())
            .build();
    await().until(() -> isUp(added));
    change(client, ChangeMembersRequest.newBuilder().setAddListener(address));
    await().until(() -> added.raw().view().filter(GetNodeResponse::getReady).isPresent());

    // when it cannot say so
    added.pause();

    // then it stays a listener
    ChangeMembersRequest.Builder promotion = ChangeMembersRequest.newBuilder().setPromote("n2");
    assertThatThrownBy(() -> leader.raw().cluster().changeMembers(promotion.build()))
        .hasMessageContaining("node n2 at")
        .hasMessageContaining("is unreachable or not ready");

    // and votes when it does
    added.resume();
    await().until(() -> added.raw().view().filter(GetNodeResponse::getReady).isPresent());
    assertThat(change(client, promotion).getMembersList())
        .extracting(NodeAddress::getListener)
        .containsExactly(false, false);
  }

  /**
   * It does not start unless the others tell it in time who they are, which a busy machine may
   * miss.
   */
  private static boolean isUp(TestNode node) {
    if (!node.isAlive()) {
      node.start();
    }
    return node.raw().view().isPresent();
  }

  private static ChangeMembersResponse change(
      CaxtonClient client, ChangeMembersRequest.Builder to) {
    return CaxtonException.join(client.cluster().changeMembers(to.build()));
  }
}
