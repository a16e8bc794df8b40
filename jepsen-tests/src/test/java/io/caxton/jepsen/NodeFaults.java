package io.caxton.jepsen;

import static io.caxton.client.CaxtonException.join;
import static io.caxton.jepsen.AlarmFault.fault;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.ClientBuilder;
import io.caxton.client.GrantedTasks;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.ApplyFailure;
import io.caxton.client.agent.state.CheckpointPolicy;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import io.caxton.client.store.ObjectStore;
import io.caxton.jepsen.bug.SeededBugs;
import io.caxton.jepsen.node.NodeShim;
import io.caxton.jepsen.node.SmallDisk;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.AgentState;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.Compensation;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.Page;
import io.caxton.v1.Queue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** The faults for alarms that one node is enough for: of its machine, its work and its agents. */
final class NodeFaults {
  static final String JOB = "caxton-one";

  private static final Duration LEASE = Duration.ofMinutes(10);

  /** The alarm allows 10 s. */
  private static final long SLOW_REPLAY_MILLIS = 10_100;

  private final Clusters clusters;
  private Path folder;
  private SmallDisk disk;
  private Certificates certificates;
  private TestCluster cluster;
  private TestNode node;
  private CaxtonClient client;
  private Ask ask;

  NodeFaults(Clusters clusters) {
    this.clusters = clusters;
  }

  List<AlarmFault.Story> stories() {
    return List.of(
        // By itself, as a node looks for such tasks only every 30 s.
        new AlarmFault.Story(
            JOB,
            List.of(
                List.of(
                    fault(this::grantToALostAgent, "CaxtonAgentLost", "CaxtonTasksForgotten")))),
        new AlarmFault.Story(
            JOB,
            List.of(
                List.of(
                    fault(this::replaySlowly, "CaxtonRecoveriesSlow", "CaxtonAgentMissedObjective"),
                    fault(() -> ask.submit("waits", "nobody"), "CaxtonQueueStuck"),
                    fault(this::lowerABudgetBelowACharge, "CaxtonChargeNeverFits"),
                    fault(this::pauseATask, "CaxtonRunsWaitForOperator"),
                    fault(this::fillAQuota, "CaxtonQuotaNearlyFull"),
                    fault(this::failInANewQueue, "CaxtonDeadLetters"),
                    fault(this::failACompensation, "CaxtonCompensationHeld"),
                    fault(this::dieOfAnEvent, "CaxtonAgentQuarantined", "CaxtonRecoveriesFail"),
                    fault(this::alterACheckpoint, "CaxtonDataLost"),
                    fault(() -> disk.resize(500), "CaxtonDiskLow", "CaxtonDegraded"),
                    fault(() -> node.shim().slowSync(Duration.ofMillis(260)), "CaxtonDiskSlow"),
                    // Backups are a day old, and of the certificate's 15 days less than 14 are
                    // left.
                    fault(
                        () -> node.shim().jumpTo(Duration.ofHours(27)),
                        "CaxtonBackupOld",
                        "CaxtonCertificateEnds",
                        "CaxtonAnswerOverdue")),
                List.of(
                    fault(
                        this::expireFailedWork,
                        "CaxtonDeadLettersDiscarded",
                        "CaxtonCompensatedWorkDiscarded"),
                    fault(this::fillTheHeap, "CaxtonMemoryLow", "CaxtonCallsRefused"),
                    fault(this::corruptFiles, "CaxtonFileRepaired", "CaxtonFileCorrupt"),
                    fault(this::blockSnapshots, "CaxtonSnapshotFailed"),
                    fault(this::meetABug, "CaxtonServerFault")))));
  }

  /** Does not wait for the node. Its bugs show only in calls that no other work makes. */
  TestCluster start(NodeShim shim) {
    folder = clusters.folder().resolve("one");
    disk = clusters.closing(SmallDisk.of(folder.resolve("disk"), 2_000));
    certificates = Authority.make(folder.resolve("authority"), 15).issue("node");
    cluster = clusters.closing(new TestCluster(1, folder));
    node = cluster.nodes().getFirst();
    certificates.giveTo(node);
    node.set("data-dir", disk.mount().resolve("data"))
        .withShim(shim.controlFor("one"))
        .jvmFlags(List.of("-Xmx192m"))
        .jvmFlags(SeededBugs.jvmFlags("stale-epoch-accepted"))
        .jvmFlags(SeededBugs.jvmFlags("call-throws"))
        .start();
    return cluster;
  }

  /** Tasks, a backup, and a question that is open. */
  void work() {
    client = clusters.closing(client(builder -> {}));
    ask = new Ask(client);
    clusters.closing(new SteadyWork(client(builder -> {})));
    cli("backup", "create", folder.resolve("backups").toString());
    cli("task", "submit", "x", "--id=spare", "--delay=30d");
    join(
        client
            .questions()
            .ask(
                AskQuestionRequest.newBuilder()
                    .setQuestionId("open")
                    .setQuestion(NewQuestion.newBuilder().setText("Go?"))
                    .build()));
  }

  private void cli(String... arguments) {
    Stream<String> connection =
        Stream.of(
            "--addresses=" + node.addresses().client(),
            "--tls-ca=" + certificates.authority(),
            "--tls-certificate=" + certificates.certificate(),
            "--tls-key=" + certificates.key());
    Cli.run(Stream.concat(Stream.of(arguments), connection).toList()).succeeded();
  }

  private void fillAQuota() {
    cli("quota", "set", "--fleet=full", "--waiting-tasks=1");
    cli("task", "submit", "x", "--fleet=full", "--delay=30d");
  }

  private void pauseATask() {
    cli("task", "submit", "x", "--queue=held", "--id=held");
    cli("run", "pause", "held");
  }

  private void lowerABudgetBelowACharge() {
    cli("budget", "put", "acme", "tokens", "10");
    cli("task", "submit", "x", "--queue=costly", "--charge=acme:tokens=5");
    cli("budget", "put", "acme", "tokens", "1");
  }

  /** An agent leaves and comes back, as it should. */
  void recoverWell() {
    live("well", "a");
    live("well", "b");
  }

  private CaxtonClient client(Consumer<ClientBuilder> more) {
    return cluster.client(
        more.andThen(builder -> builder.tls(certificates.trusting(certificates))));
  }

  private void live(String agentId, String event) {
    try (StatefulAgent<String> agent =
        TextAgent.builder(client, TextAgent.WHOLE).id(agentId).start()) {
      agent.step(text -> new Step().event(event));
    }
  }

  private void grantToALostAgent() {
    GrantedTasks old = ask.agent("lost", LEASE);
    ask.register("lost", Duration.ofMillis(500));
    ask.submit("forgotten", "lost");
    Awaitility.await().until(() -> ask.agent("lost").getState() == AgentState.AGENT_STATE_LOST);
    Ask.claim(old, "lost", 1, LEASE, Ask.WAIT);
  }

  private void replaySlowly() {
    live("slow", "a");
    StateType<String> slow =
        StateType.of(
            "text",
            () -> "",
            (text, event) ->
                new CompletableFuture<String>()
                    .completeOnTimeout(text, SLOW_REPLAY_MILLIS, TimeUnit.MILLISECONDS)
                    .join(),
            ByteString::copyFromUtf8,
            ByteString::toStringUtf8);
    // It ends with the client.
    Thread.startVirtualThread(
        () ->
            TextAgent.builder(client, slow)
                .id("slow")
                .checkpoints(CheckpointPolicy.recoveringWithin(Duration.ofSeconds(1)))
                .start());
  }

  /** Mostly between two looks of Prometheus, which never sees this queue without the letter. */
  private void failInANewQueue() {
    ask.submit("dies", "new");
    failForGood("new");
  }

  private void expireFailedWork() {
    join(
        client
            .queues()
            .put(
                Queue.newBuilder()
                    .setName("brief")
                    .setRetentionMillis(1_000)
                    .setDeadRetentionMillis(1_000)
                    .build()));
    ask.submit("expires", "brief");
    failForGood("brief");
    ask.submit(
        NewTask.newBuilder()
            .setQueue("brief")
            .setCompensation(Compensation.newBuilder().setQueue("undo"))
            .build());
    failForGood("brief");
  }

  private void failACompensation() {
    ask.submit(
        NewTask.newBuilder()
            .setQueue("do")
            .setCompensation(Compensation.newBuilder().setQueue("undo"))
            .build());
    GrantedTasks worker = ask.agent("failing", LEASE);
    // Cancelled, as a dead letter here would ring for another fault.
    join(client.tasks().cancel(Ask.claim(worker, "do", 1, LEASE, Ask.WAIT).getFirst().getTaskId()));
    failForGood("undo");
  }

  private void failForGood(String queue) {
    GrantedTasks worker = ask.agent("failing", LEASE);
    join(worker.fail(Ask.claim(worker, queue, 1, LEASE, Ask.WAIT).getFirst(), "broken", true));
  }

  /** It counts as quarantined when its last lease has ended. */
  private void dieOfAnEvent() {
    live("poisoned", TextAgent.POISON);
    Runnable start =
        () ->
            TextAgent.builder(client, TextAgent.dyingOfPoison())
                .id("poisoned")
                .lease(Duration.ofSeconds(5))
                .start();
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(start::run).isInstanceOf(ApplyFailure.class);
    }
    assertThatThrownBy(start::run).hasMessageContaining("quarantine");
  }

  private void alterACheckpoint() throws IOException {
    Path objects = Files.createDirectories(folder.resolve("objects"));
    try (CaxtonClient storing =
        client(builder -> builder.store(ObjectStore.folder(objects), 256))) {
      try (StatefulAgent<String> agent =
          TextAgent.builder(storing, TextAgent.WHOLE).keepJournal().start()) {
        agent.step(text -> new Step().event("a".repeat(200)).event("b".repeat(200)));
        join(agent.checkpoint());
      }
      try (Stream<Path> files = Files.list(objects)) {
        Files.writeString(files.findFirst().orElseThrow(), "altered");
      }
      TextAgent.builder(storing, TextAgent.WHOLE).start().close();
    }
  }

  /** From then on the steady work is refused. */
  private void fillTheHeap() {
    node.shim().slowSync(Duration.ZERO);
    assertThatThrownBy(() -> FullMemoryTest.fill(client, new ArrayList<>()))
        .matches(refused -> ((CaxtonException) refused).reason() == ErrorReason.MEMORY_LOW);
  }

  private void blockSnapshots() throws IOException {
    Path snapshots = node.dataDir().resolve("snapshots");
    Files.move(snapshots, disk.mount().resolve("moved"));
    Files.createFile(snapshots);
    // A node without a new record may skip the snapshot.
    join(client.tasks().cancel("spare"));
    // Not waited for: it is answered only when a snapshot is durable.
    client.cluster().node(node.addresses().client()).takeSnapshot();
  }

  /** Not waited for: the client may try again until its time is over. */
  private void meetABug() {
    client.cluster().references(Page.getDefaultInstance());
  }

  /** A manifest is rewritten from memory, but a single node has no other copy of its events. */
  private void corruptFiles() throws IOException {
    join(client.cluster().node(node.addresses().client()).takeSnapshot());
    try (Stream<Path> files = Files.list(node.dataDir().resolve("snapshots"))) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().matches("bodies-.*[.]run|.*[.]manifest")) {
          Files.writeString(file, "corrupt");
        }
      }
    }
    join(client.cluster().node(node.addresses().client()).verifyFiles());
  }
}
