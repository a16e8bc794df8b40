package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.DefiniteFailure;
import io.caxton.client.NodeStatus;
import io.caxton.client.TlsFiles;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.ChangeMembersRequest;
import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetDigestRequest;
import io.caxton.v1.GetIdentityRequest;
import io.caxton.v1.GetIdentityResponse;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.GetTermRequest;
import io.caxton.v1.NewTask;
import io.caxton.v1.NodeGrpc;
import io.caxton.v1.ReadBodiesRequest;
import io.caxton.v1.ReadSnapshotFileRequest;
import io.caxton.v1.TakeSnapshotRequest;
import io.caxton.v1.TransferLeadershipRequest;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes, operators and clients are told apart, and certificates change while the nodes run. */
@Tag("operations")
@Tag("long")
class CertificatesTest {
  @RegisterExtension final Clusters clusters = new Clusters();

  @BeforeEach
  void needOpenssl() {
    Needs.openssl();
  }

  @Test
  void shouldKeepTheClusterFromClients() {
    // given two nodes, an operator and a client, of one authority
    Authority authority = Authority.make(clusters.folder().resolve("tls"));
    Certificates nodes = authority.issue("caxton-node");
    Certificates operator = authority.issue("caxton-operator");
    Certificates application = authority.issue("application");
    TestCluster cluster = clusters.of(2);
    cluster.nodes().forEach(nodes::giveTo);
    cluster.set("tls-node-names", "caxton-node").set("tls-operator-names", "caxton-operator");
    cluster.nodes().forEach(TestNode::start);

    // then the client works, and sees how the nodes are
    CaxtonClient client = clusters.closing(cluster.client(b -> b.tls(application.trusting(nodes))));
    awaitReady(client, 2);
    submit(client);

    // and is told what it needs for more
    assertThatThrownBy(
            () ->
                CaxtonException.join(
                    client
                        .cluster()
                        .changeMembers(ChangeMembersRequest.newBuilder().setRemove("n2").build())))
        .isInstanceOfSatisfying(
            DefiniteFailure.class,
            refusal -> assertThat(refusal.reason()).isEqualTo(ErrorReason.PERMISSION_DENIED))
        .hasMessageContaining("application")
        .hasMessageContaining("tls-operator-names");
    String address = cluster.nodes().getFirst().addresses().client();
    for (Consumer<ManagedChannel> call : forOperators()) {
      assertThat(code(address, application, call)).contains(Status.Code.PERMISSION_DENIED);
      assertThat(code(address, operator, call))
          .isNotEqualTo(Optional.of(Status.Code.PERMISSION_DENIED));
      assertThat(code(address, nodes, call))
          .isNotEqualTo(Optional.of(Status.Code.PERMISSION_DENIED));
    }
    for (Consumer<ManagedChannel> call : forNodes()) {
      assertThat(code(address, application, call)).contains(Status.Code.PERMISSION_DENIED);
      assertThat(code(address, operator, call)).contains(Status.Code.PERMISSION_DENIED);
      assertThat(code(address, nodes, call))
          .isNotEqualTo(Optional.of(Status.Code.PERMISSION_DENIED));
    }

    // and the Raft port hears nodes alone
    String raft = cluster.nodes().getFirst().addresses().raft();
    assertThat(code(raft, application, CertifiedCaller::requestVote))
        .contains(Status.Code.PERMISSION_DENIED);
    assertThat(code(raft, operator, CertifiedCaller::requestVote))
        .contains(Status.Code.PERMISSION_DENIED);
    assertThat(code(raft, nodes, CertifiedCaller::requestVote))
        .isPresent()
        .isNotEqualTo(Optional.of(Status.Code.PERMISSION_DENIED));
    submit(client);
  }

  /** Each with a request that does no harm where it is let through. */
  private static List<Consumer<ManagedChannel>> forOperators() {
    return List.of(
        channel ->
            cluster(channel)
                .changeMembers(ChangeMembersRequest.newBuilder().setRemove("n9").build()),
        channel ->
            cluster(channel)
                .transferLeadership(TransferLeadershipRequest.newBuilder().setNodeId("n9").build()),
        channel -> cluster(channel).takeSnapshot(TakeSnapshotRequest.getDefaultInstance()),
        channel -> cluster(channel).getDigest(GetDigestRequest.getDefaultInstance()));
  }

  private static List<Consumer<ManagedChannel>> forNodes() {
    return List.of(
        channel -> node(channel).getTerm(GetTermRequest.getDefaultInstance()),
        channel -> node(channel).getIdentity(GetIdentityRequest.getDefaultInstance()),
        channel -> node(channel).readBodies(ReadBodiesRequest.getDefaultInstance()),
        channel ->
            node(channel)
                .readSnapshotFile(
                    ReadSnapshotFileRequest.newBuilder()
                        .setClusterId(clusterKey(channel))
                        .setFileName("newest-manifest")
                        .build())
                .forEachRemaining(chunk -> {}));
  }

  private static String clusterKey(ManagedChannel channel) {
    GetIdentityResponse node = node(channel).getIdentity(GetIdentityRequest.getDefaultInstance());
    return node.getClusterId() + "/" + node.getClusterMark();
  }

  private static ClusterGrpc.ClusterBlockingStub cluster(ManagedChannel channel) {
    return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
  }

  private static NodeGrpc.NodeBlockingStub node(ManagedChannel channel) {
    return NodeGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
  }

  /** The code of the refusal; empty for an answer. */
  private static Optional<Status.Code> code(
      String address, Certificates certificates, Consumer<ManagedChannel> call) {
    try (CertifiedCaller caller = CertifiedCaller.of(address, certificates)) {
      return caller.code(call);
    }
  }

  @Test
  void shouldMoveToAnotherAuthorityAndToNamesWithoutAnOutage() throws IOException {
    // given a cluster in which nodes and clients share one certificate, under load
    Authority old = Authority.make(clusters.folder().resolve("old"));
    Authority young = Authority.make(clusters.folder().resolve("young"));
    Certificates shared = old.issue("everybody");
    List<Certificates> holders = new ArrayList<>();
    TestCluster cluster = clusters.of(3);
    for (TestNode node : cluster.nodes()) {
      Certificates own = copyOf(shared, clusters.folder().resolve("tls-" + node.id()));
      own.giveTo(node);
      holders.add(own);
      node.start();
    }
    Certificates clients = copyOf(shared, clusters.folder().resolve("tls-client"));
    TlsFiles files = clients.trusting(clients);
    CaxtonClient client = clusters.closing(cluster.client(builder -> builder.tls(files)));
    awaitReady(client, 3);
    assertThat(cluster.nodes().getFirst().lastWords(200)).contains("tls-node-names is not set");
    Load load = clusters.closing(new Load(client));
    holders.add(clients);

    // when the new authority is added everywhere
    String both = Files.readString(old.certificate()) + Files.readString(young.certificate());
    for (Certificates holder : holders) {
      Files.writeString(holder.authority(), both);
    }
    Certificates nodes = young.issue("caxton-node");
    awaitHeard(cluster, new Certificates(clients.authority(), nodes.certificate(), nodes.key()));

    // and signs everybody
    Certificates application = young.issue("application");
    for (Certificates holder : holders) {
      copy(holder.equals(clients) ? application : nodes, holder);
    }
    awaitHeard(cluster, application);
    Certificates past = new Certificates(young.certificate(), shared.certificate(), shared.key());
    List<CertifiedCaller> pastCallers =
        ports(cluster).map(port -> clusters.closing(CertifiedCaller.of(port, past))).toList();
    assertThat(pastCallers).allMatch(CertifiedCaller::isHeard);

    // and stands alone: then who comes with the old one is refused, and no node was restarted
    for (Certificates holder : holders) {
      Files.copy(young.certificate(), holder.authority(), StandardCopyOption.REPLACE_EXISTING);
    }
    Awaitility.await().until(() -> pastCallers.stream().noneMatch(CertifiedCaller::isHeardAgain));

    // when the nodes learn their names one by one
    for (TestNode node : cluster.nodes()) {
      node.terminate();
      assertThat(node.awaitEnd(Clusters.PATIENCE)).isPresent();
      node.set("tls-node-names", "caxton-node");
      node.start();
      awaitReady(client, 3);
    }

    // then clients are told apart, and no call has failed all the while
    for (TestNode node : cluster.nodes()) {
      assertThat(code(node.addresses().raft(), application, CertifiedCaller::requestVote))
          .contains(Status.Code.PERMISSION_DENIED);
    }
    load.requireNoFailure();
  }

  private static Certificates copyOf(Certificates from, Path folder) throws IOException {
    Files.createDirectories(folder);
    Certificates copy =
        new Certificates(
            folder.resolve("ca.pem"), folder.resolve("own.pem"), folder.resolve("own.key"));
    Files.copy(from.authority(), copy.authority());
    copy(from, copy);
    return copy;
  }

  private static void copy(Certificates from, Certificates to) throws IOException {
    Files.copy(from.certificate(), to.certificate(), StandardCopyOption.REPLACE_EXISTING);
    Files.copy(from.key(), to.key(), StandardCopyOption.REPLACE_EXISTING);
  }

  private static void awaitHeard(TestCluster cluster, Certificates caller) {
    Awaitility.await().until(() -> ports(cluster).allMatch(port -> hears(port, caller)));
  }

  private static Stream<String> ports(TestCluster cluster) {
    return cluster.nodes().stream()
        .flatMap(node -> Stream.of(node.addresses().client(), node.addresses().raft()));
  }

  private static boolean hears(String port, Certificates certificates) {
    try (CertifiedCaller caller = CertifiedCaller.of(port, certificates)) {
      return caller.isHeard();
    }
  }

  private static void submit(CaxtonClient by) {
    CaxtonException.join(by.tasks().submit(NewTask.getDefaultInstance()));
  }

  private static void awaitReady(CaxtonClient client, int count) {
    Awaitility.await()
        .until(
            () ->
                CaxtonException.join(client.cluster().status()).stream()
                        .map(NodeStatus::view)
                        .flatMap(Optional::stream)
                        .filter(GetNodeResponse::getReady)
                        .count()
                    == count);
  }

  /** Submits one task after the other until it is closed, or one fails. */
  private static final class Load implements AutoCloseable {
    private final AtomicBoolean over = new AtomicBoolean();
    private final CompletableFuture<Integer> submitted;

    Load(CaxtonClient client) {
      submitted =
          CompletableFuture.supplyAsync(
              () -> {
                int count = 0;
                while (!over.get()) {
                  submit(client);
                  count++;
                }
                return count;
              });
    }

    void requireNoFailure() {
      over.set(true);
      assertThat(submitted.join()).isPositive();
    }

    @Override
    public void close() {
      over.set(true);
    }
  }
}
