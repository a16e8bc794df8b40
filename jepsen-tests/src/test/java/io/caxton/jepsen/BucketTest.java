package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.caxton.client.store.ObjectStore;
import io.caxton.client.store.Pruning;
import io.caxton.client.store.References;
import io.caxton.server.EmbeddedNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.sts.model.Credentials;

/**
 * Backups and large objects against MinIO. A mock covers what MinIO lacks or does not enforce.
 * Commands run in their own process, because the AWS settings are environment variables.
 */
@Tag("backup")
@Tag("long")
class BucketTest {
  private static final String KEYS =
      "aws_access_key_id=" + Minio.KEY + "\naws_secret_access_key=" + Minio.SECRET + "\n";
  private static final String PROFILE = "[default]\nregion=" + Minio.REGION + "\n";

  @TempDir static Path servers;
  private static Minio minio;
  private static EmbeddedNode node;

  @TempDir Path home;
  private final Map<String, String> environment = new HashMap<>();
  private final List<Headers> requests = new CopyOnWriteArrayList<>();
  private String config = PROFILE + KEYS;
  private HttpServer mock;
  private String mockUrl;
  private volatile String mockResponse = "<ListBucketResult/>";

  @BeforeAll
  static void start() throws IOException {
    minio = new Minio(servers);
    node = EmbeddedNode.start(Files.createDirectory(servers.resolve("node")), Instant.now());
    minio.createBuckets();
    Cli.run("task", "submit", "x", "--addresses=" + node.address()).succeeded();
  }

  @AfterAll
  static void stop() {
    Optional.ofNullable(minio).ifPresent(Minio::close);
    Optional.ofNullable(node).ifPresent(EmbeddedNode::close);
  }

  @BeforeEach
  void startMock() throws IOException {
    mock = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    mock.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.add(exchange.getRequestHeaders());
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(mockResponse.getBytes(StandardCharsets.UTF_8));
          }
        });
    mock.start();
    mockUrl = "http://127.0.0.1:" + mock.getAddress().getPort();
    environment.put("AWS_ENDPOINT_URL", minio.endpoint.toString());
    environment.put("AWS_REGION", Minio.REGION);
  }

  @AfterEach
  void stopMock() {
    mock.stop(0);
  }

  private Cli.Result caxton(String... arguments) throws Exception {
    // The process can resolve no other names, so a wrong endpoint cannot leave this machine.
    Path hosts =
        Files.writeString(home.resolve("hosts"), "127.0.0.1 localhost s3.test plain.s3.test\n");
    List<String> command =
        new ArrayList<>(
            QuickJava.command("-Djdk.net.hosts.file=" + hosts, "io.caxton.client.cli.Main"));
    command.addAll(List.of(arguments));
    Path output = home.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    builder
        .environment()
        .putAll(
            Map.of(
                "HOME",
                home.toString(),
                "AWS_CONFIG_FILE",
                Files.writeString(home.resolve("config"), config).toString(),
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "CAXTON_ADDRESSES",
                node.address()));
    Process process = builder.start();
    try {
      assertThat(process.waitFor(Clusters.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
      return new Cli.Result(process.exitValue(), Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
  }

  private String list() throws Exception {
    return caxton("backup", "list", "s3://plain/empty").output();
  }

  /** The policies in the documentation: first for agents, then for backups and pruning. */
  private static String policy(int number, String bucket) throws IOException {
    return Files.readString(Path.of("../docs/how-to/s3.md"))
        .split("```json", -1)[number]
        .split("```", 2)[0]
        .replace("BUCKET", bucket);
  }

  /** Opens the store in this process, with explicit credentials. */
  private static void withStore(String policy, URI endpoint, ThrowingConsumer<ObjectStore> use)
      throws IOException {
    Credentials session = minio.session(policy);
    Map<String, String> properties =
        Map.of(
            "aws.accessKeyId",
            session.accessKeyId(),
            "aws.secretAccessKey",
            session.secretAccessKey(),
            "aws.sessionToken",
            session.sessionToken(),
            "aws.region",
            Minio.REGION,
            "aws.disableEc2Metadata",
            "true");
    properties.forEach(System::setProperty);
    try (ObjectStore store = ObjectStore.at("s3://plain/FOLDER", Optional.of(endpoint))) {
      use.accept(store);
    } finally {
      properties.keySet().forEach(System::clearProperty);
    }
  }

  @Test
  void shouldBackUpUnderObjectLockWithTheDocumentedPolicy() throws Exception {
    Credentials session = minio.session(policy(2, "locked"));
    environment.putAll(
        Map.of(
            "AWS_ACCESS_KEY_ID",
            session.accessKeyId(),
            "AWS_SECRET_ACCESS_KEY",
            session.secretAccessKey(),
            "AWS_SESSION_TOKEN",
            session.sessionToken()));
    caxton("backup", "create", "s3://locked/FOLDER").succeeded();
    caxton("backup", "create", "s3://locked/FOLDER", "--keep=1").succeeded();

    assertThat(caxton("backup", "verify", "s3://locked/FOLDER").succeeded().output())
        .contains("000002-")
        .doesNotContain("000001-");
  }

  @Test
  void shouldSendContentMd5() throws Exception {
    withStore(
        policy(1, "plain"), URI.create(mockUrl), store -> store.put("name", new byte[] {'a'}));

    assertThat(requests.getFirst().getFirst("Content-MD5")).isEqualTo("DMF1ucDxtqgxw5niaXcmYQ==");
  }

  @Test
  void shouldReadAnObjectThatWasSetAsideAfterA403() throws Exception {
    ByteString content = ByteString.copyFromUtf8("content");
    List<ByteString> saved = new ArrayList<>();
    withStore(
        policy(1, "plain"),
        minio.endpoint,
        store -> saved.add(References.in(store, 256).save(content, "text/plain")));
    withStore(
        policy(2, "plain"),
        minio.endpoint,
        store -> Pruning.plan(store, Set.of(), Instant.MAX).run(store));

    // The second policy forces the 403 that S3 returns for a missing key without s3:ListBucket.
    for (String policy :
        List.of(policy(1, "plain"), policy(1, "plain").replace("/*", "/*.unused"))) {
      withStore(
          policy,
          minio.endpoint,
          store -> assertThat(References.in(store, 256).load(saved.getFirst())).isEqualTo(content));
    }
  }

  @Test
  void shouldAssumeARoleOrSayWhyNot() throws Exception {
    environment.put("AWS_ENDPOINT_URL_STS", minio.endpoint.toString());
    config = PROFILE + "role_arn=" + Minio.ROLE + "\nsource_profile=base\n[profile base]\n" + KEYS;
    assertThat(list()).contains("there is no backup");

    config = config.replace(Minio.SECRET, "mistyped");
    assertThat(list()).contains("Sts", "403").doesNotContain("AWS_ACCESS_KEY_ID");
  }

  @Test
  void shouldUseAWebIdentityAndNeverFallBackFromIt() throws Exception {
    Credentials session = minio.session(policy(2, "plain"));
    mockResponse =
        """
        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
        <AccessKeyId>%s</AccessKeyId><SecretAccessKey>%s</SecretAccessKey>
        <SessionToken>%s</SessionToken><Expiration>%s</Expiration>
        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
        """
            .formatted(
                session.accessKeyId(),
                session.secretAccessKey(),
                session.sessionToken(),
                session.expiration());
    Path token = home.resolve("token");
    environment.putAll(
        Map.of(
            "AWS_ENDPOINT_URL_STS",
            mockUrl,
            "AWS_ROLE_ARN",
            Minio.ROLE,
            "AWS_WEB_IDENTITY_TOKEN_FILE",
            token.toString()));
    assertThat(list()).contains(token.toString());

    Files.writeString(token, "test-token");
    assertThat(list()).contains("there is no backup");
    assertThat(requests).isNotEmpty();
  }

  @Test
  @SuppressWarnings("deprecation") // The SSO cache names its files by SHA-1.
  void shouldUseASingleSignOnSession() throws Exception {
    Credentials session = minio.session(policy(2, "plain"));
    mockResponse =
        """
        {"roleCredentials":
          {"accessKeyId": "%s", "secretAccessKey": "%s", "sessionToken": "%s", "expiration": %d}}
        """
            .formatted(
                session.accessKeyId(),
                session.secretAccessKey(),
                session.sessionToken(),
                session.expiration().toEpochMilli());
    environment.putAll(
        Map.of("AWS_ENDPOINT_URL_SSO", mockUrl, "AWS_ENDPOINT_URL_SSO_OIDC", mockUrl));
    config =
        PROFILE
            + "sso_session=work\nsso_account_id=123456789012\nsso_role_name=backup\n"
            + "[sso-session work]\nsso_region=%s\nsso_start_url=%s\n"
                .formatted(Minio.REGION, mockUrl);
    Files.writeString(
        Files.createDirectories(home.resolve(".aws/sso/cache"))
            .resolve(Hashing.sha1().hashString("work", StandardCharsets.UTF_8) + ".json"),
        "{\"accessToken\": \"test-token\", \"expiresAt\": \"" + session.expiration() + "\"}");

    assertThat(list()).contains("there is no backup");
  }

  @Test
  void shouldUseTheProfilesRegionAndTheEndpointForS3() throws Exception {
    environment.remove("AWS_REGION");
    environment.put("AWS_ENDPOINT_URL", mockUrl);
    environment.put("AWS_ENDPOINT_URL_S3", "http://s3.test:" + minio.endpoint.getPort());

    assertThat(list()).contains("there is no backup");
    caxton("store", "prune", "--store=s3://plain/empty").succeeded();
    assertThat(requests).isEmpty();
  }

  @Test
  void shouldChooseTheAddressingStyle() throws Exception {
    environment.clear();
    config =
        "[default]\n" + KEYS + "endpoint_url=" + mockUrl.replace("127.0.0.1", "s3.test") + "\n";
    list();
    caxton("backup", "list", "s3://plain/empty?addressing=virtual");
    config += "s3 =\n  addressing_style = virtual\n";
    list();

    assertThat(requests)
        .map(headers -> headers.getFirst("Host").split(":", 2)[0])
        .containsExactly("s3.test", "plain.s3.test", "plain.s3.test");
    assertThat(requests.getFirst().getFirst("Authorization")).contains("/us-east-1/");
  }
}
