package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.caxton.client.CaxtonClient;
import io.caxton.client.run.Budgets;
import io.caxton.jepsen.checker.ReplicaAgreement;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.ListBudgetsRequest;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.ListQuestionsRequest;
import io.caxton.v1.NewTask;
import io.caxton.v1.Page;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.ReadPartsRequest;
import io.caxton.v1.RecordedEffect;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Effects, questions, sub-tasks, budgets and parts, while agents and nodes get kill -9. */
@Tag("agents")
@Tag("slow")
class RunsUnderKillsTest {
  private static final int KILLS = Tier.rounds(4);

  @RegisterExtension final Clusters clusters = new Clusters();

  private final Map<String, Integer> calls = new ConcurrentHashMap<>();
  private final AtomicInteger total = new AtomicInteger();
  private TestCluster cluster;
  private CaxtonClient client;
  private HttpServer counter;
  private Process host;

  private void start(int nodes) throws IOException {
    cluster = clusters.of(nodes).start();
    client = clusters.closing(cluster.client(builder -> builder.callTimeout(Clusters.PATIENCE)));
    counter = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
    counter.createContext(
        "/",
        exchange -> {
          calls.merge(exchange.getRequestURI().getPath().substring(1), 1, Integer::sum);
          total.incrementAndGet();
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    counter.start();
    clusters.<AutoCloseable>closing(() -> counter.stop(0));
  }

  private void startHost() throws IOException {
    host =
        new ProcessBuilder(
                QuickJava.command(
                    RunsHost.class.getName(),
                    String.join(",", cluster.clientAddresses()),
                    "http://127.0.0.1:" + counter.getAddress().getPort() + "/"))
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(clusters.folder().resolve("host.log").toFile()))
            .start();
    clusters.<AutoCloseable>closing(host::destroyForcibly);
  }

  private void killHostAfter(int moreCalls) throws InterruptedException {
    int enough = total.get() + moreCalls;
    Awaitility.await().pollInterval(Duration.ofMillis(3)).until(() -> total.get() >= enough);
    host.destroyForcibly().waitFor();
  }

  private static NewTask.Builder task(String queue) {
    return NewTask.newBuilder().setQueue(queue).setRetry(RunsHost.ALWAYS);
  }

  private String result(String id) {
    return client.tasks().await(id, Clusters.PATIENCE).join().getResult().toStringUtf8();
  }

  @Test
  void shouldRepeatNoRecordedCall() throws Exception {
    // given, when
    start(1);
    Ask ask = new Ask(client);
    for (int kill = 0; kill < KILLS; kill++) {
      do {
        ask.submit(task("effects").build());
      } while (ask.queue("effects").getPendingTasks() < 3);
      startHost();
      killHostAfter(1 + clusters.random().nextInt(RunsHost.EFFECTS));
    }
    startHost();
    Awaitility.await()
        .until(
            () -> ask.queue("effects"),
            queue -> queue.getCompletedTotal() == queue.getSubmittedTotal());

    // then
    Map<String, Integer> unknowns = new HashMap<>();
    for (RecordedEffect effect :
        client
            .runs()
            .effects(
                ListEffectsRequest.newBuilder()
                    .setUnknown(true)
                    .setPage(Page.newBuilder().setSize(1_000))
                    .build())
            .join()
            .getEffectsList()) {
      unknowns.put(effect.getRunId() + "/" + effect.getKey(), effect.getUnknowns());
      assertThat(effect.getSettled()).isEqualTo("repeated with the same key");
    }
    int unknown = unknowns.values().stream().mapToInt(count -> count).sum();
    System.out.printf(
        "%d kills: %d effects, %d calls, %d unknown%n", KILLS, calls.size(), total.get(), unknown);
    assertThat(unknown).isLessThanOrEqualTo(KILLS);
    assertThat(calls)
        .hasSize((int) ask.queue("effects").getSubmittedTotal() * RunsHost.EFFECTS)
        .allSatisfy(
            (key, count) ->
                assertThat(count).as(key).isLessThanOrEqualTo(1 + unknowns.getOrDefault(key, 0)));
  }

  @Test
  @Tag("long")
  void shouldCountAnswersOutcomesAndSpendingOnce() throws Exception {
    // given
    start(3);
    Ask ask = new Ask(client);
    client.budgets().put(Budgets.charge("acme", "calls", 200), Duration.ZERO).join();
    List.of("ask", "talk", "fan").forEach(id -> ask.submit(task(id).setId(id).build()));
    client
        .tasks()
        .submitAll(
            Collections.nCopies(
                400, task("paid").addCharges(Budgets.charge("acme", "calls", 1)).build()))
        .join();
    List<CompletableFuture<String>> readers =
        IntStream.range(0, 100)
            .mapToObj(
                i ->
                    CompletableFuture.supplyAsync(
                        () -> readWithBreaks(2 + i % 20), Thread::startVirtualThread))
            .toList();

    // when agents, a leader and then everything die
    startHost();
    killHostAfter(100);
    startHost();
    killHostAfter(400);
    startHost();
    Awaitility.await().until(() -> calls.getOrDefault("sub", 0) > 500);
    cluster.awaitLeader().kill();
    cluster.awaitLeader().takeSnapshot();
    host.destroyForcibly().waitFor();
    cluster.killAll();
    cluster.restartDown();
    String question =
        client
            .questions()
            .list(ListQuestionsRequest.getDefaultInstance())
            .join()
            .getQuestions(0)
            .getId();
    client.questions().answer(question, "yes", "first").join();
    Cli.Result late =
        Cli.run(
            "question",
            "answer",
            question,
            "no",
            "--addresses=" + String.join(",", cluster.clientAddresses()));
    startHost();

    // then
    assertThat(late.output()).contains("answered first by \"first\"");
    result("ask");
    assertThat(calls).containsEntry("act-yes", 1).doesNotContainKey("act-no");
    List<String> numbers =
        IntStream.range(0, RunsHost.SUB_TASKS).mapToObj(Integer::toString).toList();
    assertThat(result("fan").split(",")).containsExactlyElementsOf(numbers);
    Awaitility.await()
        .until(
            () ->
                client
                        .journals()
                        .get(TextAgent.ID, ReadOptions.getDefaultInstance())
                        .join()
                        .getJournal()
                        .getLastSeq()
                    >= numbers.size());
    assertThat(
            clusters
                .closing(TextAgent.builder(client, TextAgent.WHOLE).start())
                .<String>read(text -> text)
                .split(", "))
        .containsExactlyInAnyOrderElementsOf(numbers);
    assertThat(readers)
        .extracting(reader -> reader.get(2, TimeUnit.MINUTES))
        .containsOnly(result("talk"));
    assertThat(calls.get("paid")).isBetween(1, 200);
    assertThat(
            client
                .budgets()
                .list(ListBudgetsRequest.getDefaultInstance())
                .join()
                .getBudgets(0)
                .getSpent())
        .isEqualTo(200);
    ReplicaAgreement.check(cluster.nodes().stream().map(TestNode::raw).toList());
  }

  /** Breaks off after so many parts, again and again, and goes on at whichever node. */
  private String readWithBreaks(int parts) {
    StringBuilder text = new StringBuilder();
    AtomicLong next = new AtomicLong(1);
    ReadOptions anywhere =
        ReadOptions.newBuilder()
            .setConsistency(ReadOptions.Consistency.AT_LEAST_POSITION)
            .setMinPosition(client.tasks().get("talk").join().getSubmittedPosition())
            .build();
    while (true) {
      try {
        client
            .runs()
            .follow(
                ReadPartsRequest.newBuilder()
                    .setTaskId("talk")
                    .setFromSeq(next.get())
                    .setRead(anywhere)
                    .build(),
                part -> {
                  text.replace(
                      (int) part.getOffsetBytes(), text.length(), part.getBody().toStringUtf8());
                  if (next.getAndIncrement() % parts == 0) {
                    throw new IllegalStateException("a break");
                  }
                })
            .join();
        return text.toString();
      } catch (CompletionException broken) {
        assertThat(broken).hasMessageContaining("a break");
      }
    }
  }
}
