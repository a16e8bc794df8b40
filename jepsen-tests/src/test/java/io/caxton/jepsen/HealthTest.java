package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a node says of its services, to a load balancer and to gRPC's health check. */
@Tag("operations")
@Tag("long")
class HealthTest {
  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldTellEachServiceWithItsCause() throws Exception {
    // given disks that count as full
    TestCluster cluster = clusters.of(2).set("disk-free-bytes-min", "1000000000000").start();
    TestNode leader = cluster.awaitLeader();

    // then only new work is refused
    Awaitility.await()
        .until(
            () ->
                check(leader, "writes") == ServingStatus.NOT_SERVING
                    && check(leader, "claims") == ServingStatus.SERVING);
    assertThat(get(leader, "/health")).startsWith("200").contains("\"reads\":\"serving\"");
    assertThat(get(leader, "/health/writes")).startsWith("503").contains("disk-free-bytes-min");
    assertThat(get(leader, "/health/wirtes")).startsWith("404").contains("writes, reads");

    // when the majority is gone
    cluster.anyFollower().kill();

    // then
    Awaitility.await()
        .untilAsserted(
            () -> assertThat(get(leader, "/health")).startsWith("503").contains("no leader"));
    Awaitility.await().until(() -> check(leader, "claims") == ServingStatus.NOT_SERVING);
    assertThat(get(leader, "/health/snapshots")).startsWith("200");
    assertThat(get(leader, "/v1/cluster/get-status"))
        .startsWith("200")
        .containsOnlyOnce("\"view\"");
  }

  private static String get(TestNode node, String path) throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI address = URI.create("http://" + node.addresses().admin() + path);
      HttpResponse<String> answer =
          http.send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString());
      return answer.statusCode() + " " + answer.body();
    }
  }

  private static ServingStatus check(TestNode node, String service) {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(node.addresses().client()).usePlaintext().build();
    try {
      return HealthGrpc.newBlockingStub(channel)
          .check(HealthCheckRequest.newBuilder().setService(service).build())
          .getStatus();
    } finally {
      channel.shutdownNow();
    }
  }
}
