package io.caxton.server.node.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.caxton.server.config.Config;
import io.caxton.server.config.ConfigException;
import io.caxton.server.tls.CertificateNames;
import io.caxton.tls.LiveCredentials;
import io.caxton.v1.GetIdentityRequest;
import io.caxton.v1.NodeGrpc;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.X509ExtendedKeyManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node takes of its TLS files, and what it leaves, when they change under it. */
class TlsCredentialsTest {
  @TempDir static Path pairs;

  private static SelfSigned first;
  private static SelfSigned second;
  private static SelfSigned ended;
  private static SelfSigned nameless;

  @TempDir Path folder;

  @BeforeAll
  static void make() throws Exception {
    first =
        SelfSigned.make(
            pairs,
            "-dname",
            "CN=Caxton-Node",
            "-ext",
            "san=dns:N1.example,ip:127.0.0.1,uri:spiffe://example/n1");
    second =
        SelfSigned.make(
            pairs, "-dname", "CN=x,O=\"CN=y\"", "-ext", "san=dns:caxton-node,ip:127.0.0.1");
    ended =
        SelfSigned.make(pairs, "-dname", "CN=caxton-node", "-startdate", "-9d", "-validity", "2");
    nameless = SelfSigned.make(pairs, "-dname", "CN=application,OU=caxton-node");
  }

  @BeforeEach
  void writeFirst() throws IOException {
    write(first.certificate() + second.certificate(), first.certificate(), first.key());
  }

  private void write(String authorities, String certificate, String key) throws IOException {
    Files.writeString(folder.resolve("ca.pem"), authorities);
    Files.writeString(folder.resolve("node.pem"), certificate);
    Files.writeString(folder.resolve("node.key"), key);
  }

  private LiveCredentials start(String... more) {
    return TlsCredentials.of(config(more)).live().orElseThrow();
  }

  private Config config(String... more) {
    Map<String, String> flags = new HashMap<>();
    flags.put("tls-ca", folder.resolve("ca.pem").toString());
    flags.put("tls-certificate", folder.resolve("node.pem").toString());
    flags.put("tls-key", folder.resolve("node.key").toString());
    for (int i = 0; i < more.length; i += 2) {
      flags.put(more[i], more[i + 1]);
    }
    return Config.read(Optional.empty(), Map.of(), flags);
  }

  @Test
  void shouldKnowTheNamesOfACertificate() {
    assertThat(CertificateNames.of(start().now().chain().getFirst()))
        .containsExactly("n1.example", "127.0.0.1", "spiffe://example/n1", "caxton-node");
  }

  @Test
  void shouldTakeFilesThatChangedAllAtOnce() throws IOException {
    LiveCredentials live = start("tls-node-names", "caxton-node");
    X509ExtendedKeyManager manager = live.keyManager();
    String handshake = manager.chooseEngineServerAlias("EC", null, null);
    X509Certificate before = manager.getCertificateChain(handshake)[0];
    PrivateKey keyBefore = manager.getPrivateKey(handshake);

    write(second.certificate(), second.certificate(), second.key());
    live.refresh();

    assertThat(live.now().chain().getFirst()).isNotEqualTo(before);
    // A handshake that began before gets the key of the certificate that it showed.
    assertThat(manager.getPrivateKey(handshake)).isEqualTo(keyBefore);
    String next = manager.chooseEngineServerAlias("EC", null, null);
    assertThat(manager.getPrivateKey(next)).isNotEqualTo(keyBefore);
  }

  @Test
  void shouldLeaveWhatIsNotWholeOrDoesNotFit() throws IOException {
    LiveCredentials live = start("tls-node-names", "caxton-node");
    String both = first.certificate() + second.certificate();
    assertStays(live, both, second.certificate(), first.key());
    assertStays(live, both, second.certificate().substring(0, 200), second.key());
    assertStays(live, both, second.certificate(), second.key().substring(0, 60));
    assertStays(live, both.substring(0, both.length() - 30), second.certificate(), second.key());
    assertStays(live, "", second.certificate(), second.key());
    assertStays(live, both + ended.certificate(), ended.certificate(), ended.key());
    // Not a node's.
    assertStays(live, both + nameless.certificate(), nameless.certificate(), nameless.key());
    // Its authority is not known yet, or not any more: the other nodes would refuse it.
    assertStays(live, first.certificate(), second.certificate(), second.key());
    assertStays(live, second.certificate(), first.certificate(), first.key());

    Files.delete(folder.resolve("node.key"));
    X509Certificate before = live.now().chain().getFirst();
    live.refresh();
    assertThat(live.now().chain().getFirst()).isEqualTo(before);

    write(both, second.certificate(), second.key());
    live.refresh();
    assertThat(live.now().chain().getFirst()).isNotEqualTo(before);
  }

  private void assertStays(LiveCredentials live, String authorities, String certificate, String key)
      throws IOException {
    var before = live.now();
    write(authorities, certificate, key);
    live.refresh();
    assertThat(live.now()).isSameAs(before);
  }

  /** Also one that has a session of before, and needs to show no certificate for it. */
  @Test
  void shouldRefuseWhoseAuthorityIsGone() throws IOException {
    // given a caller with a certificate of the first authority, which believes both
    SelfSigned caller = first;
    Path both =
        Files.writeString(folder.resolve("both.pem"), first.certificate() + second.certificate());
    TlsCredentials tls = TlsCredentials.of(config());
    Server server = Grpc.newServerBuilderForPort(0, tls.server(() -> false)).build().start();
    ManagedChannel channel =
        Grpc.newChannelBuilder(
                "127.0.0.1:" + server.getPort(),
                TlsChannelCredentials.newBuilder()
                    .trustManager(both.toFile())
                    .keyManager(stream(caller.certificate()), stream(caller.key()))
                    .build())
            .build();
    try {
      // Heard, though nothing is served.
      assertThat(code(channel)).isEqualTo(Status.Code.UNIMPLEMENTED);

      // when the second one stands alone
      write(second.certificate(), second.certificate(), second.key());
      tls.live().orElseThrow().refresh();

      // then the connection stands, and a new one is refused
      assertThat(code(channel)).isEqualTo(Status.Code.UNIMPLEMENTED);
      channel.enterIdle();
      assertThat(code(channel)).isEqualTo(Status.Code.UNAVAILABLE);
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  private static InputStream stream(String text) {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static Status.Code code(ManagedChannel channel) {
    try {
      NodeGrpc.newBlockingStub(channel)
          .withDeadlineAfter(20, TimeUnit.SECONDS)
          .getIdentity(GetIdentityRequest.getDefaultInstance());
      return Status.Code.OK;
    } catch (StatusRuntimeException refused) {
      return refused.getStatus().getCode();
    }
  }

  @Test
  void shouldNotStartWithACertificateThatIsNoNodes() {
    assertThatThrownBy(() -> start("tls-node-names", "other, another"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("caxton-node")
        .hasMessageContaining("tls-node-names");
  }

  @Test
  void shouldNotTakeNamesThatWouldBeWithoutEffect() {
    assertThatThrownBy(() -> start("tls-operator-names", "admin"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("tls-node-names");
    assertThatThrownBy(
            () -> Config.read(Optional.empty(), Map.of(), Map.of("tls-node-names", "caxton-node")))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("tls-certificate");
  }

  @Test
  void shouldShowHowLongTheCertificateLasts() {
    MetricRegistry metrics = new MetricRegistry();
    try (CertificateWatch watch = new CertificateWatch(start(), metrics)) {
      assertThat(watch).isNotNull();
      Gauge<?> left = metrics.getGauges().get("caxton_certificate_expiry_seconds");
      assertThat((Long) left.getValue())
          .isBetween(Duration.ofDays(89).toSeconds(), Duration.ofDays(90).toSeconds());
    }
  }
}
