package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.client.GrantedTasks;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.RegisterAgentRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("api")
@Tag("long")
class FairnessFailoverTest {
  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldServeASmallTenantBehindABacklogAfterAFailover() {
    TestCluster cluster = clusters.of(3).start();
    CaxtonClient client = cluster.client();
    for (int i = 0; i < 20; i++) {
      Stream.generate(() -> client.tasks().submit(NewTask.getDefaultInstance()))
          .limit(5_000)
          .toList()
          .forEach(CompletableFuture::join);
    }
    for (int i = 0; i < 2; i++) {
      client.tasks().submit(NewTask.newBuilder().setFairnessKey("small").build()).join();
    }
    GrantedTasks tasks =
        client
            .tasks()
            .of(
                AgentEpoch.of(
                    client
                        .agents()
                        .register(
                            RegisterAgentRequest.newBuilder()
                                .setAgentId("worker")
                                .setLeaseMillis(600_000)
                                .build())
                        .join()));
    assertThat(keys(tasks)).containsExactly("", "small", "");

    cluster.nodes().forEach(TestNode::takeSnapshot);
    TestNode leader = cluster.awaitLeader();
    leader.kill();
    cluster.awaitLeaderOtherThan(leader);

    assertThat(keys(tasks)).containsExactly("small", "", "");
  }

  private static List<String> keys(GrantedTasks tasks) {
    return tasks.claim(3, Duration.ZERO).join().getGrantsList().stream()
        .map(Grant::getFairnessKey)
        .toList();
  }
}
