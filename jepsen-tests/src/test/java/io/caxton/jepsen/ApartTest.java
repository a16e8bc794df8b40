package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.StatefulAgentBuilder;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import io.caxton.client.value.Decision;
import io.caxton.client.value.Fields;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.Conflict;
import io.caxton.v1.ListConflictsRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Work without a majority, as people and agents meet it. */
@Tag("consensus")
@Tag("long")
class ApartTest {
  private static final StateType<Long> COUNT =
      StateType.of(
          "count-1",
          () -> 0L,
          (count, event) -> count + 1,
          count -> ByteString.copyFromUtf8(count.toString()),
          bytes -> Long.valueOf(bytes.toStringUtf8()));

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldShowTheSameOnAllNodesWhoeverDiesBeforeTheHealing() {
    Needs.linux("partitions");
    Cli.Result demo =
        Cli.run(
            "demo",
            "apart",
            "--json",
            "--kill",
            "smaller,agent",
            "--rounds",
            Integer.toString(Tier.rounds(2)),
            "--seed",
            Integer.toString(clusters.random().nextInt(1_000_000)));

    assertThat(demo.succeeded().output()).contains("MERGED");
  }

  private static Cli.Result at(List<TestNode> nodes, String line) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.addAll(
        List.of(
            "--addresses",
            nodes.stream()
                .map(node -> node.addresses().client())
                .collect(Collectors.joining(","))));
    return Cli.run(words);
  }

  private static String post(TestNode node, String path, String body)
      throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://" + node.addresses().admin() + path))
              .header("Idempotency-Key", "once")
              .POST(HttpRequest.BodyPublishers.ofString(body))
              .build();
      return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  /** The parts live one after the other here, which needs no proxies. */
  @Test
  void shouldKeepUpdatesWithinItsBoundAndLetAPersonDecide() throws Exception {
    TestCluster cluster = clusters.of(3).set("apart-bytes-max", 8_000).start();
    List<TestNode> all = cluster.nodes();
    List<TestNode> lone = all.subList(0, 1);
    List<TestNode> others = all.subList(1, 3);
    at(all, "value declare stock sold=counter price=newest notes=list").succeeded();
    await().until(() -> at(lone, "value get stock --stale").exitCode() == 0);
    others.forEach(TestNode::kill);

    assertThat(at(lone, "value add stock sold -3 --apart").succeeded().output())
        .startsWith(
            "buffered until the partition heals, on 1 node: n1 has been partitioned from the"
                + " majority since");
    at(lone, "value set stock owner <apart> --apart").succeeded();
    String five =
        "{\"allow_apart\": true, \"updates\": [{\"name\": \"stock\", \"changes\": [{\"field\":"
            + " \"sold\", \"add\": 5}]}]}";
    assertThat(post(lone.getFirst(), "/v1/values/update", five)).contains("\"apart\"");
    post(lone.getFirst(), "/v1/values/update", five);
    assertThat(at(lone, "value add stock price --apart").output())
        .contains("is declared as newest, so it accepts only set or clear");
    assertThat(at(lone, "task submit hello --timeout 1s").output())
        .contains("n1 has been partitioned from the majority");
    assertThat(at(lone, "value add stock sold --timeout 1s").output())
        .contains("n1 has been partitioned from the majority");
    at(lone, "value append stock notes " + "x".repeat(8_000) + " --apart").succeeded();
    assertThat(at(lone, "value add stock sold --apart").output())
        .contains("LIMIT_REACHED", "apart-bytes-max is 8000");
    assertThat(at(lone, "value get stock --apart").succeeded().output())
        .contains("Local view during a network partition")
        .containsPattern("sold +counter +2\n");

    lone.getFirst().kill();
    others.forEach(TestNode::start);
    cluster.awaitAllReady();
    at(others, "value set stock owner majority").succeeded();
    at(others, "value add stock sold 10").succeeded();
    cluster.restartDown();

    await()
        .untilAsserted(
            () ->
                assertThat(at(all, "cluster recoveries").output())
                    .containsPattern("merged, n1: [^u].*4 updates; 1 conflict"));
    assertThat(at(all, "conflict list").output()).contains("stock/owner", "majority | <apart>");
    assertThat(at(all, "conflict show stock/owner").output())
        .contains("the majority, at position", "n1, partitioned after position");
    at(all, "conflict resolve stock/owner --side 2 --by ann").succeeded();
    assertThat(at(all, "conflict resolve stock/owner --side 1").output())
        .contains("was already resolved by ann");
    for (TestNode node : all) {
      await()
          .untilAsserted(
              () ->
                  assertThat(at(List.of(node), "value get stock --stale").output())
                      .containsPattern("sold +counter +12\n")
                      .containsPattern("no rule +<apart>\n"));
    }
    await()
        .untilAsserted(() -> assertThat(lone.getFirst().dataDir().resolve("apart")).isEmptyFile());
  }

  @Test
  void shouldMergeWhatANodeKeptThatNeverComesBack() throws IOException {
    // given a node that has kept adds
    TestCluster cluster = clusters.of(3).start();
    List<TestNode> lone = cluster.nodes().subList(0, 1);
    List<TestNode> others = cluster.nodes().subList(1, 3);
    at(cluster.nodes(), "value declare stock sold=counter").succeeded();
    await().until(() -> at(lone, "value get stock --stale").exitCode() == 0);
    others.forEach(TestNode::kill);
    for (int amount = 1; amount <= 10; amount++) {
      at(lone, "value add stock sold " + amount + " --apart").succeeded();
    }
    lone.getFirst().kill();

    // when another one starts with its file
    Files.copy(
        lone.getFirst().dataDir().resolve("apart"), others.getFirst().dataDir().resolve("apart"));
    others.forEach(TestNode::start);

    // then
    await()
        .untilAsserted(
            () ->
                assertThat(at(others, "cluster recoveries").output())
                    .containsPattern("merged, n1: [^u].*10 updates"));
    assertThat(at(others, "value get stock").output()).containsPattern("sold +counter +55\n");
  }

  private StatefulAgentBuilder<Long> counter(CaxtonClient client) {
    return StatefulAgent.builder(client, COUNT)
        .id("counter")
        .onMessage((count, message) -> new Step());
  }

  private static void count(StatefulAgent<Long> agent, int steps) {
    for (int i = 0; i < steps; i++) {
      agent.step(count -> new Step().event("+1").update("steps", Fields.add("n", 1)));
    }
  }

  @Test
  void shouldGoOnWithoutAnyNodeAndLetAHandlerDecideWhatANewerInstanceMissed() {
    TestCluster cluster = clusters.of(1).start();
    Path journal = clusters.folder().resolve("journal");
    CaxtonClient client = clusters.closing(cluster.client());
    client.values().declare("steps", Fields.counter("n")).join();
    CaxtonClient first = clusters.closing(cluster.client());
    StatefulAgent<Long> agent = counter(first).apart(journal, 20_000).start();
    count(agent, 2);

    cluster.killAll();
    count(agent, 3);
    assertThat(agent.apart().orElseThrow().steps()).isEqualTo(3);
    assertThatThrownBy(() -> agent.step(count -> new Step().event("x".repeat(20_000))))
        .hasMessageContaining("local journal is full");
    assertThat(agent.checkpoint()).isCompletedExceptionally();
    cluster.restartDown();
    count(agent, 20);
    await().until(() -> agent.apart().isEmpty());
    assertThat(agent.<Long>read(count -> count)).isEqualTo(25);
    assertThat(client.values().get("steps").join().count("n")).isEqualTo(25);

    // Its process ends while it is apart, and another instance goes on without its journal.
    cluster.killAll();
    count(agent, 1);
    first.close();
    agent.stopped().join();
    cluster.restartDown();
    try (StatefulAgent<Long> elsewhere = counter(client).start()) {
      count(elsewhere, 1);
    }
    StatefulAgent<Long> last =
        clusters.closing(
            counter(client)
                .apart(journal)
                .onConflict("counter/", (count, conflict) -> Optional.of(new Decision.Side(2)))
                .start());

    await().until(() -> client.values().get("steps").join().count("n") == 27);
    await().until(() -> last.read(count -> count) == 27);
    assertThat(
            client
                .conflicts()
                .list(ListConflictsRequest.newBuilder().setAll(true).build())
                .join()
                .getConflictsList())
        .extracting(Conflict::getDecidedBy)
        .containsExactly("agent counter");
    assertThat(journal).isEmptyDirectory();
  }

  @Test
  void shouldTellOfValuesOnlyThoseWatchesThatNameThem() {
    TestCluster cluster = clusters.of(1).start();
    List<TestNode> all = cluster.nodes();
    at(all, "value declare stock shelves=map-of-counter").succeeded();
    at(all, "value add stock shelves 4 --key top").succeeded();
    at(all, "task submit hello --id after").succeeded();

    assertThat(at(all, "watch --from 1 --count 2 --noun value").output())
        .contains("value stock  shelves[top] 4");
    assertThat(at(all, "watch --from 1 --count 1").output()).contains("task after");
  }
}
