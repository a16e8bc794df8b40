package io.caxton.jepsen.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.AgentMessages;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.GrantedTasks;
import io.caxton.client.NewCheckpoint;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.ApplyFailure;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import io.caxton.v1.Capability;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.Grant;
import io.caxton.v1.Label;
import io.caxton.v1.NewEvent;
import io.caxton.v1.NewMessage;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.Performative;
import io.caxton.v1.RegisterAgentRequest;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Scripts and dashboards go on reading what a cluster tells them: the fields that commands print
 * with --json, their exit codes, and the metrics. One cluster lives through a little of everything.
 */
@Tag("compatibility")
@Tag("slow")
class ReleasedOutputTest {
  private static final Baseline OUTPUT =
      new Baseline("output", "Keep the field with its name and type, and add a new one beside it.");
  private static final Baseline METRICS =
      new Baseline("metrics", "Export the old name too, with its labels, beside the new one.");

  private static final Baseline HTTP =
      new Baseline("http", "Keep the route and its fields, and add new ones beside them.");

  /**
   * They run until they are stopped, or need clusters of their own. Only their flags are recorded.
   */
  private static final Set<String> LONG =
      Set.of(
          "caxton demo",
          "caxton bench",
          "caxton dev",
          "caxton agent run",
          "caxton drill",
          "caxton cluster advance-clock",
          "caxton cluster roll",
          "caxton cluster replace",
          "caxton cluster rescue");

  private static final Duration CLAIM = Duration.ofMinutes(1);
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @TempDir private Path dir;
  @TempDir private Path files;

  private Terminal caxton;
  private JsonObject started;
  private CaxtonClient client;

  @BeforeEach
  void start() {
    caxton = new Terminal("--dir=" + dir, "--timeout=180s");
    // On a busy machine nobody stands for election without a reason.
    started =
        caxton.run(
            "cluster start --nodes=1 --set=election-timeout-min-millis=2000"
                + " --set=election-timeout-max-millis=4000");
    client =
        CaxtonClient.builder()
            .addresses(started.getAsJsonArray("addresses").get(0).getAsString())
            .callTimeout(PATIENCE)
            .build();
  }

  @AfterEach
  void stop() {
    if (client != null) {
      client.close();
    }
    caxton.run("cluster stop");
  }

  @Test
  void shouldKeepWhatScriptsAndDashboardsRead() throws Exception {
    caxton.run("queue put sampled --tasks-max=10");
    tasks();
    deadTasks();
    memory();
    quarantine();
    routesAndTalk();
    schedules();
    sagas();
    runs();
    runHistory();
    values();
    for (String noun :
        "agent route task journal checkpoint conversation schedule saga".split(" ")) {
      caxton.run("watch --from=1 --count=1 --noun=" + noun);
    }
    METRICS.assertKeptBy(MetricFacts.of(adminAddress()).all());
    HTTP.assertKeptBy(HttpFacts.of(adminAddress()));
    MaintenanceCommands.run(caxton, files);
    TenantCommands.run(caxton, files);
    // A node samples the lengths of queues every ten seconds.
    Awaitility.await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .until(() -> !caxton.run("queue get sampled").getAsJsonArray("lengths").isEmpty());
    members();

    if (Baseline.ADD) {
      assertAllTyped();
    }
    OUTPUT.assertKeptBy(caxton.seen());
  }

  /** Fails for each command with --json that was added, and is not typed here. */
  private void assertAllTyped() {
    SortedSet<String> commands = new TreeSet<>();
    collect(io.caxton.client.cli.Main.commandLine(), commands);
    Set<String> recorded = new TreeSet<>(caxton.seen().keySet());
    recorded.addAll(ReleasedRecoveryTest.OUTPUT.facts().keySet());
    commands.removeIf(name -> recorded.stream().anyMatch(fact -> fact.startsWith(name + ".")));
    assertThat(commands).as("commands to be typed in this test before a release").isEmpty();
  }

  private static void collect(CommandLine command, SortedSet<String> into) {
    String name = command.getCommandSpec().qualifiedName();
    if (LONG.contains(name) || command.getCommandSpec().usageMessage().hidden()) {
      return;
    }
    if (command.getCommandSpec().findOption("--json") != null) {
      into.add(name);
    }
    command.getSubcommands().values().forEach(sub -> collect(sub, into));
  }

  private static <T> T get(CompletableFuture<T> call) {
    return CaxtonException.join(call);
  }

  private AgentEpoch register(String id) {
    return AgentEpoch.of(
        get(
            client
                .agents()
                .register(
                    RegisterAgentRequest.newBuilder()
                        .setAgentId(id)
                        .setLeaseMillis(600_000)
                        .addCapabilities(Capability.newBuilder().setName("ocr").setVersion("2"))
                        .addLabels(Label.newBuilder().setKey("zone").setValue("a"))
                        .build())));
  }

  private static Grant claim(GrantedTasks worker, String queue) {
    return get(worker.claim(1, CLAIM, queue)).getGrants(0);
  }

  private void tasks() {
    caxton.run("queue put q --lease=2m --retention=1d --rate=1000 --rate-period=1s");
    caxton.run("queue update q --running-max=5");
    caxton.run("queue pause q");
    caxton.run("queue resume q");
    caxton.run("queue drain q");
    caxton.refused("draining", "task submit more --queue=q");
    caxton.run("queue resume q");
    caxton.run("task submit hello --id=t1 --queue=q --label=a=b --attempts=3");
    caxton.run("task explain t1");
    GrantedTasks worker = client.tasks().of(register("worker"));
    Grant grant = claim(worker, "q");
    caxton.run("agent get worker");
    caxton.run("task get t1");
    get(worker.complete(grant, ByteString.copyFromUtf8("done")));
    caxton.run("task await t1");
    caxton.run("task list");
    caxton.run("task count");
    caxton.run("task submit hello --id=t2 --queue=q");
    caxton.run("queue get q");
    caxton.run("queue list");
    caxton.run("task cancel t2");
    caxton.refused("cancelled one", "task await t2");
    caxton.run("queue purge q --yes");
    caxton.refused("without --yes", "queue purge q");
    caxton.refused("unknown one", "task get nobody");
    caxton.refused("unknown state", "task list --state=sleeping");
  }

  private void deadTasks() {
    GrantedTasks worker = client.tasks().of(register("clumsy"));
    for (String id : new String[] {"d1", "d2"}) {
      caxton.run("task submit hello --queue=q --id=" + id);
      get(worker.fail(claim(worker, "q"), "broken", true));
    }
    caxton.run("dead list");
    caxton.run("dead get d1");
    caxton.run("dead redrive d1");
    caxton.refused("one that is not dead", "dead redrive d1");
    caxton.run("dead purge d2");
    caxton.refused("nothing chosen", "dead purge");

    caxton.run("task submit hello --id=slow --queue=late --late=park");
    Grant grant =
        get(worker.claim(
                ClaimTasksRequest.newBuilder()
                    .addQueues("late")
                    .setLeaseMillis(500)
                    .setWaitMillis(10_000)
                    .build()))
            .getGrants(0);
    claim(worker, "late");
    get(worker.complete(grant, ByteString.copyFromUtf8("late")));
    caxton.run("dead get slow");
    caxton.run("dead settle slow --by=accept --fence=" + grant.getFence());
  }

  private void memory() {
    AgentEpoch agent = register("writer");
    for (String body : new String[] {"one", "two", "three"}) {
      get(
          client
              .journals()
              .of(agent)
              .append(NewEvent.newBuilder().setBody(ByteString.copyFromUtf8(body)).build()));
    }
    get(
        client
            .checkpoints()
            .of(agent)
            .save(new NewCheckpoint(1, "s1", "test", false), new byte[100]));
    caxton.run("agent list");
    caxton.run("agent journal writer");
    caxton.run("agent checkpoints writer");
    get(
        client
            .checkpoints()
            .of(agent)
            .save(new NewCheckpoint(2, "s1", "test", false), new byte[100]));
    caxton.run("agent trim writer --through=1");
    caxton.run("agent explain writer");
    caxton.refused("living one without --yes", "agent recover writer");
    caxton.run("agent recover writer --yes");
    caxton.run("agent explain writer");
    caxton.refused("in no quarantine", "agent release writer --by=retry");
  }

  private StatefulAgent<String> poisoned(CaxtonClient own, boolean dies) {
    StateType<String> type =
        StateType.of(
            "text",
            () -> "",
            (text, event) -> {
              if (dies) {
                throw new IllegalStateException("poison");
              }
              return text;
            },
            ByteString::copyFromUtf8,
            ByteString::toStringUtf8);
    return StatefulAgent.builder(own, type)
        .id("ill")
        .checkpointOnClose(false)
        .onMessage((state, message) -> new Step())
        .start();
  }

  private void quarantine() {
    try (StatefulAgent<String> agent = poisoned(client, false)) {
      agent.step(text -> new Step().event("poison"));
    }
    for (int i = 0; i < 3; i++) {
      org.assertj.core.api.Assertions.assertThatThrownBy(() -> poisoned(client, true))
          .isInstanceOf(ApplyFailure.class);
    }
    caxton.refused("in quarantine", "agent recover ill --yes");
    caxton.run("agent release ill --by=skip");
  }

  private void routesAndTalk() {
    caxton.run("route put ocr --to=capability:ocr --label=team=a");
    caxton.run("route get ocr");
    caxton.run("route list");
    caxton.run("route resolve ocr");
    caxton.run("route explain ocr");
    AgentMessages boss = client.conversations().of(register("boss"));
    get(boss.open(OpenConversationRequest.newBuilder().setConversationId("talk").build()));
    get(
        boss.send(
            NewMessage.newBuilder()
                .setConversationId("talk")
                .setToAgent("clumsy")
                .setPerformative(Performative.PERFORMATIVE_QUERY)
                .setReplyWith("r1")
                .setBody(ByteString.copyFromUtf8("how many?"))
                .build()));
    caxton.run("conversation list");
    caxton.run("conversation get talk");
    caxton.run("conversation history talk");
    caxton.run("conversation pending clumsy");
    caxton.run("conversation pending boss");
    caxton.run("route delete ocr");
  }

  private void schedules() {
    caxton.run("schedule put hourly hello --every=1h --queue=plan --label=a=b");
    caxton.run("schedule pause hourly");
    caxton.run("schedule resume hourly");
    caxton.run("schedule trigger hourly");
    caxton.run("schedule get hourly");
    caxton.run("schedule list");
    caxton.run("schedule delete hourly");
  }

  private void sagas() {
    try (Agent worker =
        Agent.builder(client)
            .id("stubborn")
            .queues("trip")
            .handler(
                task -> {
                  if (!task.payload().toStringUtf8().equals("fine")) {
                    throw new FinalFailure("broken");
                  }
                  return ByteString.EMPTY;
                })
            .start()) {
      caxton.run("saga submit --id=s --step=trip=fine --undo=trip=bad --step=trip=bad");
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() -> !caxton.run("saga list --held").getAsJsonArray("sagas").isEmpty());
    }
    caxton.run("saga get s");
    caxton.run("saga resolve s --step=1 --as=done");
    caxton.refused("finished one", "saga cancel s");
    caxton.run("saga submit --id=other --step=nowhere=fine");
    caxton.run("saga cancel other");
  }

  private void runs() {
    caxton.run("budget put acme tokens 1000 --every=1d");
    caxton.run("task submit hello --id=run --queue=runs --charge=acme:tokens=5");
    try (Agent worker =
        Agent.builder(client)
            .id("runner")
            .queues("runs")
            .handler(
                task -> {
                  task.recorded().say("working");
                  return task.recorded().effect("call", effect -> task.payload());
                })
            .start()) {
      caxton.run("task await run");
    }
    caxton.run("task follow run");
    caxton.run("effect list --task=run");
    caxton.run("budget list");
    caxton.run("budget delete acme tokens");
    caxton.run("question ask ship Ship? --to=support --choices=yes,no --within=1d");
    caxton.run("question list");
    caxton.run("question answer ship yes --by=support");
    caxton.run("question get ship");
  }

  private void runHistory() {
    caxton.run("task submit hello --id=order --queue=orders --attempts=1");
    caxton.run("run signal order paid 900 --id=event");
    try (Agent worker =
        Agent.builder(client)
            .id("payer")
            .queues("orders")
            .handler(
                task ->
                    task.recorded()
                        .effect(
                            "pay",
                            effect -> {
                              throw new SocketTimeoutException();
                            }))
            .start()) {
      caxton.refused("dead one", "task await order");
    }
    caxton.run("effect settle order pay --result=88");
    caxton.run("run show order");
    caxton.run("run export order");
    caxton.run("run fork order --from=pay --preview");
    caxton.run("run fork order --from=pay --id=fork");
    caxton.run("effect discard order pay");
  }

  private void values() {
    caxton.run("value declare stock sold=counter tags=set notes=list price=newest");
    caxton.run("value add stock sold 2");
    caxton.run("value insert stock tags new");
    caxton.run("value append stock notes first");
    caxton.run("value set stock price 5");
    caxton.run("value get stock");
    caxton.run("value list");
    caxton.run("value remove stock tags new");
    caxton.run("value clear stock price");
    caxton.run("value delete stock");
  }

  private void members() {
    JsonObject joined = caxton.run("cluster join n2");
    JsonObject node = joined.getAsJsonArray("members").get(1).getAsJsonObject();
    caxton.run(
        "cluster add n2 --client-address=%s --raft-address=%s"
            .formatted(
                node.get("client_address").getAsString(), node.get("raft_address").getAsString()));
    caxton.run("cluster status");
    caxton.run("cluster transfer n1");
    caxton.run("cluster remove n2");
    caxton.run("cluster kill n1");
    caxton.refused("no leader", "cluster status");
    caxton.run("cluster restart n1");
    caxton.run("cluster stop");
  }

  private String adminAddress() {
    return started
        .getAsJsonArray("nodes")
        .get(0)
        .getAsJsonObject()
        .get("admin_address")
        .getAsString();
  }
}
