package io.caxton.jepsen;

import static io.caxton.client.CaxtonException.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.caxton.client.CaxtonClient;
import io.caxton.client.TlsFiles;
import io.caxton.client.console.ExitCode;
import io.caxton.client.durable.Ask;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.ReadOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The CLI and the Java SDK with tokens, over TLS and without a client certificate. */
@Tag("operations")
@Tag("long")
class TokenClientsTest {
  private static final Workflow<String, String> REFUND =
      Workflow.of("refund", String.class, String.class);

  @RegisterExtension final Clusters clusters = new Clusters();

  private Certificates certificates;
  private TestCluster cluster;

  @BeforeEach
  void enableAccessControl() {
    Needs.openssl();
    certificates = Certificates.make(clusters.folder().resolve("ca"));
    cluster = clusters.of(1);
    TestNode node = cluster.nodes().getFirst();
    certificates.giveTo(node);
    node.set("tls-node-names", "node").start();
    String certificate =
        " --tls-certificate " + certificates.certificate() + " --tls-key " + certificates.key();
    run("identity create ops --operator" + certificate).succeeded();
    run("token create ops --output " + file("ops") + certificate).succeeded();
    as("ops", "access enable" + certificate).succeeded();
  }

  private Path file(String name) {
    return clusters.folder().resolve(name);
  }

  private Cli.Result run(String command) {
    String connection =
        " --timeout 2m --addresses "
            + cluster.clientAddresses().getFirst()
            + " --tls-ca "
            + certificates.authority();
    return Cli.run((command + connection).split(" "));
  }

  private Cli.Result as(String identity, String command) {
    return run(command + " --token-file " + file(identity));
  }

  private String operate(String command) {
    return as("ops", command).succeeded().output();
  }

  private CaxtonClient member(String name, String role) {
    operate("identity create " + name + " --fleet billing --role " + role);
    operate("token create " + name + " --ttl 1d --output " + file(name));
    return clusters.closing(
        cluster.client(
            builder ->
                builder
                    .fleet("billing")
                    .tls(TlsFiles.trusting(certificates.authority()))
                    .tokenFile(file(name))));
  }

  private void rotate(String name) throws IOException {
    String old = Files.readString(file(name)).strip();
    operate("token create " + name + " --replace --output " + file(name));
    assertThat(operate("token revoke " + old)).doesNotContain(old);
  }

  private Worker serve(CaxtonClient client) {
    return clusters.closing(
        Worker.builder(client)
            .handle(
                REFUND,
                (run, order) ->
                    order.equals("small")
                        ? "paid"
                        : run.ask("pay", Ask.of("Refund?").approvers("finance")).by())
            .start());
  }

  @Test
  void shouldRunAnApprovalWithOneRoleEachThroughRotationUntilRevoked() throws Exception {
    CaxtonClient workers = member("worker", "worker");
    CaxtonClient shop = member("shop", "submitter");
    CaxtonClient finance = member("finance", "approver");
    Worker worker = serve(workers);
    // Enough calls to open the shared streams, which must also survive the rotation.
    for (int i = 0; i < 20; i++) {
      assertThat(REFUND.submit(shop, "small").result(Clusters.PATIENCE)).isEqualTo("paid");
    }
    RunHandle<String> refund = REFUND.submit(shop, "large");
    assertThat(refund.awaitQuestion("pay", Clusters.PATIENCE).approvers())
        .containsExactly("finance");
    CompletableFuture<String> result =
        CompletableFuture.supplyAsync(refund::result, Thread::startVirtualThread);

    for (CaxtonClient other : List.of(workers, shop, member("support", "approver"))) {
      assertThatThrownBy(() -> REFUND.handle(other, refund.id()).answer("pay", "yes", "finance"))
          .hasMessageContaining("PERMISSION_DENIED");
    }
    rotate("worker");
    rotate("shop");
    REFUND.handle(finance, refund.id()).answer("pay", "yes");

    assertThat(result).succeedsWithin(Clusters.PATIENCE).isEqualTo("finance");
    assertThat(
            join(shop.queues().get("refund", ReadOptions.getDefaultInstance()))
                .getQueue()
                .getKeepPayload())
        .isTrue();
    assertThat(operate("audit list --fleet billing --identity finance --since 1h"))
        .contains("AnswerQuestion");

    operate("identity revoke worker worker --fleet billing");
    assertThatThrownBy(worker::awaitStopped).hasMessageContaining("PERMISSION_DENIED");
    operate("identity grant worker worker --fleet billing");
    Worker second = serve(workers);
    operate("identity delete worker");
    assertThatThrownBy(second::awaitStopped).hasMessageContainingAll("UNAUTHENTICATED", "token");
    assertThatThrownBy(() -> serve(workers)).hasMessageContaining("UNAUTHENTICATED");
  }

  @Test
  void shouldLetAnOperatorWithoutFleetRolesBackUpAndDrill() throws IOException {
    operate("backup create " + file("backups"));
    rotate("ops");
    operate("drill restore --yes --objective 5m " + file("backups"));
    assertThat(as("ops", "drill agent --yes").output()).contains("PERMISSION_DENIED", "drill");
    for (String command : List.of("status", "snapshot", "digest", "verify", "recoveries")) {
      operate("cluster " + command);
    }

    String secret = Files.readString(file("ops")).strip();
    assertThat(Files.getPosixFilePermissions(file("ops")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    for (String command :
        List.of(
            "whoami",
            "token list",
            "identity list",
            "identity get ops",
            "identity update ops --description on-call",
            "audit list --all-fleets")) {
      assertThat(operate(command)).contains("ops").doesNotContain(secret);
      assertThat(JsonParser.parseString(operate(command + " --json")).toString())
          .contains("\"ops\"")
          .doesNotContain(secret);
    }
    for (String mistake :
        List.of("whoami", "whoami --token " + secret, "whoami --token-file " + secret)) {
      Cli.Result result = run(mistake);
      assertThat(result.exitCode()).isPositive();
      assertThat(result.output()).contains("token").doesNotContain(secret);
    }
    assertThat(as("ops", "token create ops --output " + file("ops")).output())
        .contains("--replace");
    assertThat(as("ops", "identity revoke ops admin").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }
}
