package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.caxton.client.AgentMessages;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.cli.demo.Shop;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.Compensation;
import io.caxton.v1.ListConversationsRequest;
import io.caxton.v1.NewMessage;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewSagaStep;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.Performative;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.SubmitSagaRequest;
import io.caxton.v1.TaskState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The console in a real browser, at a node whose leaders are killed. */
@Tag("operations")
@Tag("long")
class ConsoleTest extends ConsoleTestBase {
  private static final double FIRST_PAINT_MILLIS_MAX = 500;

  /** Where pictures go, if there shall be some. */
  private static final String PICTURES = "caxton.pictures";

  private List<String> credentials = List.of();

  /** One of everything, with the script in it. */
  private void fill() {
    CaxtonException.join(client.tasks().submit(task("dies", "work").build()));
    CaxtonException.join(client.tasks().submit(task("waits", "idle").build()));
    CaxtonException.join(
        client.tasks().submit(task("stuck", "idle").setCapability("japanese").build()));
    putDaily("idle");
    CaxtonException.join(client.schedules().pause("daily", SCRIPT));
    CaxtonException.join(
        client
            .sagas()
            .submit(
                SubmitSagaRequest.newBuilder()
                    .setSagaId("trip")
                    .addSteps(
                        NewSagaStep.newBuilder()
                            .setTask(task("", "work"))
                            .setCompensation(Compensation.getDefaultInstance()))
                    .build()));
    talk();
    try (Agent agent =
        Agent.builder(client)
            .id("worker")
            .queues("work")
            .instance(SCRIPT)
            .handler(
                task -> {
                  throw new FinalFailure(SCRIPT);
                })
            .start()) {
      assertThat(agent.epoch()).isPositive();
      Awaitility.await()
          .until(
              () ->
                  Stream.of("dies", "trip/1")
                      .map(id -> CaxtonException.join(client.tasks().get(id)).getState())
                      .allMatch(TaskState.TASK_STATE_DEAD::equals));
    }
  }

  private void talk() {
    register("silent");
    AgentMessages asker = client.conversations().of(register("asker"));
    CaxtonException.join(
        asker.open(
            OpenConversationRequest.newBuilder()
                .setConversationId("talk")
                .setTopic(SCRIPT)
                .build()));
    CaxtonException.join(
        asker.send(
            NewMessage.newBuilder()
                .setConversationId("talk")
                .setToAgent("silent")
                .setPerformative(Performative.PERFORMATIVE_QUERY)
                .setBody(ByteString.copyFromUtf8(SCRIPT))
                .setReplyWith("q")
                .build()));
  }

  @Test
  void shouldShowEveryPageWhileLeadersAreKilled() throws Exception {
    start(3);
    showEveryPageWhileLeadersAreKilled();
  }

  @Test
  void shouldShowEveryPageBehindNginxWithAccessControl() throws Exception {
    String token = startBehindNginx(3);
    credentials =
        List.of("--token-file=" + Files.writeString(clusters.folder().resolve("token"), token));
    signIn(token, "Sign out");
    showEveryPageWhileLeadersAreKilled();
  }

  private void showEveryPageWhileLeadersAreKilled() {
    fill();

    go("overview", "japanese", "1 task is in the dead-letter queue");
    killLeader();
    CaxtonException.join(
        client
            .questions()
            .ask(
                AskQuestionRequest.newBuilder()
                    .setQuestionId("refund")
                    .setQuestion(
                        NewQuestion.newBuilder()
                            .setTo("finance")
                            .setText(SCRIPT)
                            .addChoices("yes")
                            .addChoices("no"))
                    .build()));
    go("overview", "Question for finance: " + SCRIPT);
    act("yes", "refund is answered");
    go("queues", "idle", "work");
    go("tasks", "waits", "No agent with capability", SCRIPT);
    go("task?id=dies", SCRIPT, "attempt 1 on worker ended");
    go("agents", "worker", SCRIPT);
    go("agent?id=worker", SCRIPT, "Last recovery");
    go("conversations", "silent owes asker a reply", SCRIPT);
    go("conversation?id=talk", "silent owes asker a reply", SCRIPT);
    go("schedules", "daily", SCRIPT);
    go("sagas", "trip", SCRIPT);
    go("saga?id=trip", SCRIPT, "trip/1");
    go("recoveries", "No agent recoveries found.");
    go("dead", "dies", SCRIPT);
    go("audit", "Audit log of the cluster");

    TestNode other =
        cluster.nodes().stream().filter(node -> node != home).findFirst().orElseThrow();
    other.kill();
    go("overview", "The node is not responding. Restart", "snapshots");
    go("queue?id=idle", "Length");
    go("schedule?id=daily", SCRIPT);
    go("task?id=waits", SCRIPT);
    assertThat(browser.faults()).isEmpty();

    // Nothing changes any more: what is shown is what the command line tells.
    go("queues", "idle");
    Awaitility.await()
        .untilAsserted(
            () ->
                assertThat(browser.eval(rows("0, 1, 3, 4, 6")))
                    .isEqualTo(
                        told(
                            "queue",
                            "name pending_tasks running_tasks completed_total dead_tasks")));
    go("tasks?order=oldest", "stuck");
    Awaitility.await()
        .untilAsserted(() -> assertThat(browser.eval(rows("0"))).isEqualTo(told("task", "id")));
  }

  private static String rows(String columns) {
    return "[...document.querySelectorAll('main tbody tr')].map(row => ["
        + columns
        + "].map(i => row.cells[i].textContent).join(' ')).join('\\n')";
  }

  private String told(String noun, String fields) {
    String addresses = String.join(",", cluster.clientAddresses());
    List<String> states = noun.equals("task") ? List.of("--state", "pending") : List.of();
    List<String> command =
        new ArrayList<>(List.of(noun, "list", "--json", "--addresses", addresses));
    command.addAll(states);
    command.addAll(credentials);
    JsonObject json =
        JsonParser.parseString(Cli.run(command).succeeded().output()).getAsJsonObject();
    return json.getAsJsonArray(noun + "s").asList().stream()
        .map(JsonElement::getAsJsonObject)
        .map(
            one ->
                Stream.of(fields.split(" "))
                    .map(field -> one.get(field).getAsString())
                    .collect(Collectors.joining(" ")))
        .collect(Collectors.joining("\n"));
  }

  @Test
  void shouldShowWhyATaskOfTheDemoIsStuckAtOnce() throws Exception {
    start(1);
    try (Shop shop = new Shop(home.addresses().client())) {
      shop.start();
      go("overview", "translate-emma", "No agent with capability \"japanese\" is running");
      // Who comes back finds a warm node. A busy machine may need some tries.
      Awaitility.await("a quick first paint")
          .until(() -> firstPaintMillis() < FIRST_PAINT_MILLIS_MAX);
    }
  }

  @Test
  void shouldAskAgainHalfAMinuteAfterASlowAnswer() throws Exception {
    start(1);
    go("overview");
    String script =
        """
        (async () => {
          const {lately} = await import('./api.js');
          let now = 0, asked = 0;
          performance.now = () => now;
          for (const rest of [0, 29_000, 1_000]) {
            now += rest;
            lately('slow', async () => { asked++; now += 5_000; });
            await new Promise(resolve => setTimeout(resolve));
          }
          return String(asked);
        })()
        """;
    assertThat(browser.eval(script)).isEqualTo("2");
  }

  private double firstPaintMillis() {
    browser.eval("document.querySelector('main').dataset.page = ''; location.reload()");
    browser.awaitTrue("painted", "document.querySelector('main')?.dataset.page");
    String paint = "performance.getEntriesByName('first-contentful-paint')[0]?.startTime";
    browser.awaitTrue("the time of its first paint", paint);
    return Double.parseDouble(browser.eval("String(" + paint + ")"));
  }

  /** The pictures in docs/, of the same shop as in 'caxton dev --demo'. */
  @Test
  @EnabledIfSystemProperty(named = PICTURES, matches = ".+")
  void shouldTakePicturesOfAShopAtWork() throws Exception {
    start(3);
    Path folder = Files.createDirectories(Path.of(System.getProperty(PICTURES)));
    browser.size(1_280, 800);
    try (Shop shop = new Shop(home.addresses().client())) {
      shop.start();
      Awaitility.await("the bookkeeper is back from its second death")
          .until(() -> recoveries("bookkeeper") > 2);
      go("queue?id=covers", "Length");
      browser.picture(folder.resolve("queue.png"));
      go("agent?id=bookkeeper", "recovered, with");
      browser.picture(folder.resolve("recovery.png"));
      String talk = conversation("How business goes");
      go("conversation?id=" + talk, "sold so far");
      browser.picture(folder.resolve("conversation.png"));
      go("task?id=translate-emma", "No agent with capability");
      browser.picture(folder.resolve("task.png"));
      go("overview", "translate-emma");
      browser.awaitTrue("a line", "document.querySelectorAll('svg .line').length > 0");
      browser.picture(folder.resolve("overview.png"));
    }
  }

  private long recoveries(String agent) {
    try {
      return CaxtonException.join(
              client.recoveries().explain(agent, List.of(), ReadOptions.getDefaultInstance()))
          .getLast()
          .getRecoveredTotal();
    } catch (CaxtonException notThereYet) {
      return 0;
    }
  }

  private String conversation(String topic) {
    ListConversationsRequest all = ListConversationsRequest.getDefaultInstance();
    return CaxtonException.join(client.conversations().list(all)).getConversationsList().stream()
        .filter(one -> one.getTopic().equals(topic) && one.getLastSeq() > 4)
        .findFirst()
        .orElseThrow()
        .getId();
  }
}
