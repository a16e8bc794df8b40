package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import io.caxton.client.AccessControl;
import io.caxton.client.CaxtonClient;
import io.caxton.client.TlsFiles;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.tls.LiveCredentials;
import io.caxton.tls.PemFiles;
import io.caxton.v1.AuditEntry;
import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.FleetRole;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.GetStatusRequest;
import io.caxton.v1.Identity;
import io.caxton.v1.ListAuditEntriesRequest;
import io.caxton.v1.NodeGrpc;
import io.caxton.v1.WatchRequest;
import io.caxton.v1.WatchResponse;
import io.caxton.v1.WatchesGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.TlsChannelCredentials;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Access control on three nodes with TLS: forwarding, revocation, restarts and recovery. */
@Tag("operations")
@Tag("long")
class AccessClusterTest {
  private static final String RECOVERY_TOKEN = "0123456789abcdef-recovery";
  private static final String SUBMIT = "tasks/submit?fleet=own";
  private static final String ONE_TASK = "{\"tasks\": [{}]}";
  private static final String STALE_READ = "tasks/list?fleet=own&read.consistency=STALE";

  @RegisterExtension final Clusters clusters = new Clusters();
  private Authority authority;
  private TestCluster cluster;
  private CaxtonClient operator;
  private HttpClient uncertified;
  private TestNode leader;
  private TestNode follower;

  @BeforeEach
  void start() throws Exception {
    Needs.openssl();
    authority = Authority.make(clusters.folder().resolve("ca"));
    cluster =
        clusters
            .withSteadyLeader(3)
            .set("tls-node-names", "node")
            .set("tls-operator-names", "ops")
            .set("admin-tls", true)
            .set(
                "operator-token-file",
                Files.writeString(clusters.folder().resolve("recovery"), RECOVERY_TOKEN));
    cluster.nodes().forEach(authority.issue("node")::giveTo);
    cluster.nodes().forEach(TestNode::start);
    Certificates ops = authority.issue("ops");
    operator = clusters.closing(cluster.client(builder -> builder.tls(ops.trusting(ops))));
    uncertified = http(Optional.empty());
    cluster.nodes().forEach(this::awaitReady);
    try (CertifiedCaller caller = CertifiedCaller.of(cluster.clientAddresses().getFirst(), ops)) {
      leader = cluster.node(describe(caller.channel()).getLeaderId());
    }
    follower = cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
  }

  @Test
  void shouldEnforceRolesOnEveryNode() throws Exception {
    AccessControl access = operator.access();
    access.putIdentity(Identity.newBuilder().setName("root").setOperator(true).build()).join();
    String root = access.createToken("root").join().secret();
    access
        .putIdentity(Identity.newBuilder().setName("app").addCertificateNames("orders").build())
        .join();
    access.grant("app", "own", FleetRole.FLEET_ROLE_SUBMITTER).join();
    assertThatThrownBy(() -> describe(channel(leader.addresses().client(), root)))
        .hasMessageContaining("UNAVAILABLE");
    assertThat(post(uncertified, leader, root, "cluster/get-status", "{}")).isEqualTo(401);
    access.enable().join();

    String app = access.createToken("app").join().secret();
    forwardsWithTheCallersRights(app);
    keepsNodeCallsToNodes(root);
    auditsAFollowersOperation(root);
    revokesWithinTwoSeconds(app);
    String recovered = recoversWithTheConfiguredToken();
    staysClosedAfterARestartWithoutQuorum(recovered);
    requiresCertificatesAgainWhenDisabled(root);
    for (TestNode node : cluster.nodes()) {
      assertThat(Files.readString(node.log())).doesNotContain(root, app, recovered, RECOVERY_TOKEN);
    }
  }

  private void forwardsWithTheCallersRights(String token) throws Exception {
    HttpClient orders = http(Optional.of(authority.issue("orders")));
    for (TestNode node : cluster.nodes()) {
      assertThat(post(uncertified, node, token, SUBMIT, ONE_TASK)).isEqualTo(200);
      assertThat(post(orders, node, "", SUBMIT, ONE_TASK)).isEqualTo(200);
      assertThat(post(orders, node, "", "tasks/submit?fleet=other", ONE_TASK)).isEqualTo(403);
      assertThat(post(orders, node, "", "access/list-tokens", "{}")).isEqualTo(403);
    }
    assertThat(post(http(Optional.of(authority.issue("unbound"))), follower, "", SUBMIT, ONE_TASK))
        .isEqualTo(401);
    assertThatThrownBy(
            () ->
                WatchesGrpc.newBlockingStub(channel(follower.addresses().client(), token))
                    .watch(
                        WatchRequest.newBuilder()
                            .setFleet("own")
                            .setFromPosition(1_000_000)
                            .build())
                    .next())
        .hasMessageContaining("is in the future");
  }

  private void keepsNodeCallsToNodes(String root) throws IOException {
    Channel channel = channel(leader.addresses().client(), root);
    MethodDescriptor.Marshaller<Empty> empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
    for (MethodDescriptor<?, ?> method : NodeGrpc.getServiceDescriptor().getMethods()) {
      assertThatThrownBy(
              () ->
                  ClientCalls.blockingUnaryCall(
                      channel,
                      method.toBuilder(empty, empty).build(),
                      CallOptions.DEFAULT,
                      Empty.getDefaultInstance()))
          .hasMessageContaining("PERMISSION_DENIED");
    }
    assertThatThrownBy(() -> describe(channel(leader.addresses().raft(), root)))
        .hasMessageContaining("UNAVAILABLE");
    assertThat(describe(channel).getClusterKey()).isNotEmpty();
    assertThat(describe(channel(leader.addresses().client(), "mistyped")).getClusterKey())
        .isEmpty();
  }

  private void auditsAFollowersOperation(String root) throws Exception {
    assertThat(post(uncertified, follower, root, "cluster/take-snapshot", "{}")).isEqualTo(200);
    assertThat(
            operator
                .access()
                .audit(
                    ListAuditEntriesRequest.newBuilder()
                        .setAllFleets(true)
                        .setIdentity("root")
                        .build())
                .join()
                .getEntriesList())
        .extracting(AuditEntry::getAction)
        .contains("TakeSnapshot");
  }

  private void revokesWithinTwoSeconds(String token) throws Exception {
    List<Iterator<WatchResponse>> watches = new ArrayList<>();
    for (String address : cluster.clientAddresses()) {
      watches.add(
          WatchesGrpc.newBlockingStub(channel(address, token))
              .watch(WatchRequest.newBuilder().setFleet("own").build()));
      watches.getLast().next();
    }
    operator.access().revokeToken(token).join();
    long revokedNanos = System.nanoTime();
    for (Iterator<WatchResponse> watch : watches) {
      assertThatThrownBy(() -> watch.forEachRemaining(change -> {}))
          .hasMessageContaining("UNAUTHENTICATED");
    }
    assertThat(Duration.ofNanos(System.nanoTime() - revokedNanos))
        .isLessThan(Duration.ofSeconds(2));
    for (TestNode node : cluster.nodes()) {
      assertThat(post(uncertified, node, token, STALE_READ, "{}")).isEqualTo(401);
    }
  }

  private String recoversWithTheConfiguredToken() {
    try (CaxtonClient client =
        cluster.client(
            builder ->
                builder.tls(TlsFiles.trusting(authority.certificate())).token(RECOVERY_TOKEN))) {
      return client.access().createToken("app").join().secret();
    }
  }

  private void staysClosedAfterARestartWithoutQuorum(String token) throws Exception {
    follower.kill();
    operator.access().revokeToken(token).join();
    List<TestNode> others = cluster.nodes().stream().filter(node -> node != follower).toList();
    others.forEach(TestNode::pause);
    follower.start();
    Awaitility.await()
        .ignoreExceptions()
        .until(() -> post(uncertified, follower, RECOVERY_TOKEN, "cluster/get-node", "{}") == 200);
    assertThatThrownBy(
            () ->
                WatchesGrpc.newBlockingStub(channel(follower.addresses().client(), token))
                    .watch(WatchRequest.newBuilder().setFleet("own").build())
                    .next())
        .hasMessageContaining("has not caught up");
    others.forEach(TestNode::resume);
    Awaitility.await()
        .until(
            () -> {
              int status = post(uncertified, follower, token, STALE_READ, "{}");
              assertThat(status).isIn(401, 503);
              return status == 401;
            });
  }

  private void requiresCertificatesAgainWhenDisabled(String root) throws IOException {
    Channel open = channel(follower.addresses().client(), root);
    describe(open);
    operator.access().disable().join();
    Awaitility.await()
        .untilAsserted(
            () ->
                assertThatThrownBy(
                        () ->
                            ClusterGrpc.newBlockingStub(open)
                                .getStatus(GetStatusRequest.getDefaultInstance()))
                    .hasMessageContaining("UNAUTHENTICATED"));
  }

  private static GetNodeResponse describe(Channel channel) {
    return ClusterGrpc.newBlockingStub(channel).getNode(GetNodeRequest.getDefaultInstance());
  }

  /** Has a token and no client certificate. */
  private Channel channel(String address, String token) throws IOException {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    ManagedChannel channel =
        Grpc.newChannelBuilder(
                address,
                TlsChannelCredentials.newBuilder()
                    .trustManager(authority.certificate().toFile())
                    .build())
            .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
            .build();
    clusters.closing(channel::shutdownNow);
    return channel;
  }

  private HttpClient http(Optional<Certificates> own) throws Exception {
    LiveCredentials files =
        new LiveCredentials(
            new PemFiles(
                Optional.of(authority.certificate()),
                own.map(Certificates::certificate),
                own.map(Certificates::key)),
            (now, next) -> Optional.empty());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        own.isPresent() ? new KeyManager[] {files.keyManager()} : null,
        new TrustManager[] {files.trustManager()},
        null);
    return clusters.closing(HttpClient.newBuilder().sslContext(context).build());
  }

  private static HttpRequest.Builder request(TestNode node, String path) {
    return HttpRequest.newBuilder(
        URI.create("https://127.0.0.1:" + node.addresses().adminPort() + path));
  }

  private void awaitReady(TestNode node) {
    Awaitility.await()
        .ignoreExceptions()
        .until(
            () ->
                uncertified
                        .send(
                            request(node, "/health/ready").build(),
                            HttpResponse.BodyHandlers.discarding())
                        .statusCode()
                    == 200);
  }

  private static int post(HttpClient http, TestNode node, String token, String call, String json)
      throws Exception {
    HttpRequest.Builder request =
        request(node, "/v1/" + call).POST(HttpRequest.BodyPublishers.ofString(json));
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    return http.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
  }
}
