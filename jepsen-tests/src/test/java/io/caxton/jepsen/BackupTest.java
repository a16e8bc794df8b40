package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.GrantedTasks;
import io.caxton.client.Watch;
import io.caxton.client.WatchListener;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.Step;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.store.ObjectStore;
import io.caxton.jepsen.host.Shell;
import io.caxton.jepsen.node.FreePorts;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.Change;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.Noun;
import io.caxton.v1.WatchRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clusters that lose every node, and go on from a backup. */
@Tag("backup")
@Tag("slow")
class BackupTest {
  private static final int AGENTS = Integer.getInteger("caxton.agents", 20);
  private static final int ROUNDS = Tier.rounds(1);
  private static final Duration LEASE = Duration.ofMinutes(10);

  /** More than a queue keeps in memory. */
  private static final int DEEP_TASKS = 10_000;

  @RegisterExtension final Clusters clusters = new Clusters();

  private volatile List<String> addresses;
  private LocalCluster cluster;
  private CaxtonClient client;

  private String path(String name) {
    return clusters.folder().resolve(name).toString();
  }

  private void found(String name, String... command) throws IOException {
    Cli.Result result =
        Cli.run(Stream.concat(Stream.of(command), Stream.of("--dir=" + path(name))).toList());
    cluster = LocalCluster.open(Path.of(path(name))).orElseThrow();
    clusters.<AutoCloseable>closing(cluster::killAll);
    result.succeeded();
    addresses = cluster.addresses();
  }

  @Test
  void shouldRestoreWhatWasBackedUpAndRaiseFences() throws IOException {
    TestCluster lost = clusters.of(1).start();
    Grant old;
    try (CaxtonClient first = lost.client()) {
      Ask before = new Ask(first);
      before.submit("kept", "work");
      Cli.run(
              "backup",
              "create",
              path("backups"),
              "--addresses=" + lost.clientAddresses().getFirst())
          .succeeded();
      old = Ask.claim(before.agent("holder", LEASE), "work", 1, LEASE, Ask.WAIT).getFirst();
    }
    lost.killAll();

    found("restored", "backup", "restore", path("backups"), "--nodes=1");

    Ask after =
        new Ask(
            clusters.closing(
                CaxtonClient.builder()
                    .addresses(addresses)
                    .callTimeout(Clusters.PATIENCE)
                    .build()));
    Grant next = Ask.claim(after.agent("holder", LEASE), "work", 1, LEASE, Ask.WAIT).getFirst();
    assertThat(next.getTaskId()).isEqualTo("kept");
    assertThat(next.getFence()).isGreaterThan(old.getFence());
  }

  @Test
  @Tag("long")
  void shouldLetProgramsGoOnAtOtherAddresses() throws Exception {
    found("first", "cluster", "start");
    client =
        clusters.closing(
            CaxtonClient.builder()
                .addresses(addresses)
                .discovery(() -> addresses)
                .callTimeout(Clusters.PATIENCE)
                .build());
    Ask ask = new Ask(client);
    List<Agent> agents = new ArrayList<>();
    for (int i = 0; i < AGENTS; i++) {
      agents.add(
          Agent.builder(client)
              .id("a" + i)
              .queues("work")
              .handler(task -> ByteString.EMPTY)
              .start());
    }
    StatefulAgent<String> writer =
        TextAgent.builder(client, TextAgent.WHOLE).lease(Duration.ofSeconds(10)).start();

    Watch watch =
        clusters.closing(
            client.watch(
                WatchRequest.newBuilder().addNouns(Noun.NOUN_AGENT).build(), new GoingOn()));
    for (int round = 1; round <= ROUNDS; round++) {
      // given a backup made under load, and more that was acknowledged after it
      System.out.println("round " + round + " of " + ROUNDS);
      writer.step(text -> new Step().event("kept"));
      submit("deep", DEEP_TASKS).join();
      CompletableFuture<?> load = submit("work", 2_000);
      brokenOff(
          Path.of(path("backups" + round)),
          "backup",
          "create",
          path("backups" + round),
          "--dir=" + cluster.dir());
      Cli.run("backup", "create", path("backups" + round), "--dir=" + cluster.dir()).succeeded();
      load.join();
      writer.step(text -> new Step().event("lost"));
      GrantedTasks zombie = ask.agent("holder", LEASE);
      Grant old = Ask.claim(zombie, "deep", 1, LEASE, Ask.WAIT).getFirst();
      long restoredMillis = System.currentTimeMillis();

      // when
      Path lost =
          cluster
              .node(
                  client
                      .cluster()
                      .node(client.cluster().leaderAddress().orElseThrow())
                      .get()
                      .join()
                      .getNodeId())
              .dataDir();
      cluster.killAll();
      brokenOff(
          Path.of(path("restored" + round), "n1/data/restoring"),
          "backup",
          "restore",
          path("backups" + round),
          "--dir=" + path("restored" + round));
      found("restored" + round, "backup", "restore", path("backups" + round));

      // then
      assertThat(inspect(lost, "--after=0")).contains("\"agent_id\":\"holder\"");
      Awaitility.await()
          .until(
              () ->
                  writer.epoch().epoch() > restoredMillis
                      && agents.stream().allMatch(agent -> agent.epoch() > restoredMillis));
      assertThat(writer.<String>read(text -> text)).isEqualTo("kept ".repeat(round));
      assertThat(ask.queue("deep").getPendingTasks()).isEqualTo((long) round * DEEP_TASKS);
      Grant next = Ask.claim(ask.agent("holder", LEASE), "deep", 1, LEASE, Ask.WAIT).getFirst();
      assertThat(next.getTaskId()).isEqualTo(old.getTaskId());
      assertThat(next.getFence()).isGreaterThan(old.getFence());
      assertThatThrownBy(() -> Ask.complete(zombie, old)).hasMessageContaining("STALE_EPOCH");
      Awaitility.await().until(() -> watch.position() > restoredMillis * 1_000);
      submit("work", 100).join();
      Awaitility.await()
          .until(
              () -> ask.queue("work"),
              work -> work.getCompletedTotal() == work.getSubmittedTotal());
    }
    rollsWithoutAFailedCall();
    Cli.run("cluster", "verify", "--deep", "--dir=" + cluster.dir()).succeeded();
  }

  private static final class GoingOn implements WatchListener {
    @Override
    public void onChanges(List<Change> changes, long position) {}

    @Override
    public boolean onRestored(long position) {
      return true;
    }

    @Override
    public void onEnd(CaxtonException failure) {
      System.out.println("the watch ended: " + failure);
    }
  }

  /** Runs a command, and kills it soon after it has begun to write into the folder. */
  private void brokenOff(Path folder, String... command) throws IOException, InterruptedException {
    Process process =
        Shell.start(
            Stream.concat(
                    QuickJava.command("io.caxton.client.cli.Main").stream(), Stream.of(command))
                .toList());
    Awaitility.await()
        .pollInterval(Duration.ofMillis(2))
        .until(() -> Files.isDirectory(folder) && folder.toFile().list().length > 0);
    process.waitFor(clusters.random().nextInt(100), TimeUnit.MILLISECONDS);
    List<ProcessHandle> helpers = process.descendants().toList();
    process.destroyForcibly().waitFor();
    helpers.forEach(ProcessHandle::destroyForcibly);
  }

  private static String inspect(Path dataDir, String option) {
    StringWriter said = new StringWriter();
    io.caxton.server.Main.commandLine()
        .setOut(new PrintWriter(said))
        .execute("inspect", dataDir.toString(), option);
    return said.toString();
  }

  private void rollsWithoutAFailedCall() {
    String dir = "--dir=" + cluster.dir();
    assertThat(Cli.run("cluster", "roll", dir, "--command=exit 7").output())
        .contains("exited with code 7; restarted so far: none");
    CompletableFuture<Cli.Result> roll =
        CompletableFuture.supplyAsync(() -> Cli.run("cluster", "roll", dir));
    Awaitility.await().until(() -> submit("work", 10).thenApply(stored -> roll.isDone()).join());
    assertThat(roll.join().succeeded().output()).contains("3 nodes restarted; the longest gap");
  }

  private CompletableFuture<?> submit(String queue, int tasks) {
    NewTask task = NewTask.newBuilder().setQueue(queue).build();
    return CompletableFuture.allOf(
        Stream.generate(() -> client.tasks().submit(task))
            .limit(tasks)
            .toArray(CompletableFuture[]::new));
  }

  @Test
  @Tag("long")
  void shouldRestoreNeitherOverANodeNorFromDamage() throws IOException {
    TestNode node = clusters.of(1).start().awaitLeader();
    String at = "--addresses=" + node.addresses().client();
    Cli.run("task", "submit", "x", at).succeeded();
    Cli.run("backup", "create", path("backups"), at).succeeded();
    assertThat(node.dataDir().resolve("last-backup")).exists();
    assertThat(
            Cli.run("backup", "restore", path("backups"), "--data-dir=" + node.dataDir()).output())
        .contains("has the data of a node");

    Path piece = flipABit(Path.of(path("backups")), ".piece");
    assertThat(Cli.run("backup", "restore", path("backups"), "--data-dir=" + piece).output())
        .contains("not a folder: " + piece);

    for (Cli.Result refused :
        List.of(
            Cli.run("backup", "verify", path("backups")),
            Cli.run("backup", "restore", path("backups"), "--data-dir=" + path("new")))) {
      assertThat(refused.exitCode()).isEqualTo(1);
      assertThat(refused.output()).contains(piece.getFileName().toString());
    }
    node.kill();
    assertThat(node.startRefused(Map.of("data-dir", path("new")))).isEqualTo(3);
    assertThat(node.lastWords(3)).contains("is not complete");

    // and of the node's own files damage is named, too
    assertThat(inspect(node.dataDir(), "--json")).contains("\"damaged\":[]");
    Path run = flipABit(node.dataDir().resolve("snapshots"), ".run");
    assertThat(inspect(node.dataDir(), "--json"))
        .contains(run.getFileName().toString(), "\"usable\":true");
  }

  private Path flipABit(Path folder, String ending) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      Path file = files.filter(one -> one.toString().endsWith(ending)).findFirst().orElseThrow();
      byte[] bytes = Files.readAllBytes(file);
      bytes[clusters.random().nextInt(bytes.length)] ^= 1;
      return Files.write(file, bytes);
    }
  }

  @Test
  @Tag("long")
  void shouldKeepBackupsInABucket() throws IOException {
    String s3 = "--s3-endpoint=" + serveBucket();
    String at = "--addresses=" + clusters.of(1).start().awaitLeader().addresses().client();
    String place = "s3://bucket/caxton/";
    Awaitility.await()
        .until(() -> Cli.run("backup", "list", place, s3).output().contains("there is no backup"));

    for (String id : List.of("first", "second")) {
      Cli.run("task", "submit", "x", "--id=" + id, at).succeeded();
      Cli.run("backup", "create", place, "--keep=1", s3, at).succeeded();
    }
    found("restored", "backup", "restore", place, s3, "--nodes=1");

    assertThat(Cli.run("backup", "verify", place, s3).succeeded().output())
        .startsWith("000002-")
        .hasLineCount(1);
    Cli.run("task", "get", "second", "--dir=" + cluster.dir()).succeeded();
  }

  @Test
  @Tag("long")
  void shouldCarryLargePayloadsThroughABucket() throws IOException {
    String endpoint = serveBucket();
    Awaitility.await()
        .until(
            () ->
                Cli.run("backup", "list", "s3://bucket/caxton/", "--s3-endpoint=" + endpoint)
                    .output()
                    .contains("there is no backup"));
    ObjectStore store = ObjectStore.at("s3://bucket/caxton/", Optional.of(URI.create(endpoint)));
    client =
        clusters.closing(clusters.of(1).start().client(builder -> builder.store(store, 1_000)));
    clusters.closing(
        Agent.builder(client)
            .id("sizer")
            .handler(task -> ByteString.copyFromUtf8(task.payload().size() + " bytes"))
            .start());

    client
        .tasks()
        .submit(
            NewTask.newBuilder()
                .setId("large")
                .setPayload(ByteString.copyFrom(new byte[5_000_000]))
                .build())
        .join();

    assertThat(client.tasks().await("large", Clusters.PATIENCE).join().getResult().toStringUtf8())
        .isEqualTo("5000000 bytes");
    assertThat(Path.of(path("buckets"), "bucket", "caxton")).isNotEmptyDirectory();
  }

  private String serveBucket() throws IOException {
    String rclone = System.getenv("RCLONE");
    if (rclone == null) {
      Needs.skip("$RCLONE names no rclone 1.65 or newer: it serves a bucket");
    }
    Path buckets =
        Files.createDirectories(Path.of(path("buckets"), "bucket", "caxton"))
            .getParent()
            .getParent();
    String address = "127.0.0.1:" + FreePorts.next();
    Process server =
        new ProcessBuilder(
                rclone,
                "serve",
                "s3",
                buckets.toString(),
                "--addr",
                address,
                "--auth-key",
                "tester,test-secret")
            .redirectError(Path.of(path("rclone.log")).toFile())
            .start();
    clusters.<AutoCloseable>closing(server::destroyForcibly);
    Map<String, String> keys =
        Map.of(
            "aws.accessKeyId",
            "tester",
            "aws.secretAccessKey",
            "test-secret",
            "aws.disableEc2Metadata",
            "true");
    keys.forEach(System::setProperty);
    clusters.<AutoCloseable>closing(() -> keys.keySet().forEach(System::clearProperty));
    return "http://" + address;
  }
}
