package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.caxton.client.BulkResult;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.cli.Main;
import io.caxton.client.console.ExitCode;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ListQueuesRequest;
import io.caxton.v1.NewTask;
import io.caxton.v1.Queue;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import picocli.CommandLine;

/** What piles up goes, at a real server: by filter, by name and by itself. */
@Tag("api")
@Tag("long")
class UpkeepCommandsTest {
  private static final int MANY = 2_500;

  @RegisterExtension final Clusters clusters = new Clusters();

  private String addresses;
  private int exitCode;

  /** In this process: a new one would take a second each time. */
  private String caxton(String... arguments) {
    StringWriter output = new StringWriter();
    CommandLine caxton = Main.commandLine();
    caxton.setOut(new PrintWriter(output)).setErr(new PrintWriter(output));
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--addresses=" + addresses);
    exitCode = caxton.execute(all.toArray(String[]::new));
    return output.toString();
  }

  private JsonObject json(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--json");
    return JsonParser.parseString(caxton(all.toArray(String[]::new))).getAsJsonObject();
  }

  @Test
  void shouldTidyUpByFilterByNameAndByItself() {
    // given
    TestCluster cluster = clusters.of(1).set("idle-queue-retention-millis", 3_000).start();
    addresses = String.join(",", cluster.clientAddresses());
    CaxtonClient client = clusters.closing(cluster.client());
    NewTask task = NewTask.newBuilder().setQueue("run-1").build();
    CaxtonException.join(client.tasks().submitAll(Collections.nCopies(MANY, task)));
    CaxtonException.join(
        client.tasks().submit(NewTask.newBuilder().setId("x").setQueue("run-2").build()));

    // when all of a queue are changed, page by page
    List<BulkResult> steps = new ArrayList<>();
    TaskFilter filter = TaskFilter.newBuilder().setQueue("run-1").build();
    BulkResult result =
        CaxtonException.join(
            client
                .tasks()
                .changeAll(
                    ChangeTasksRequest.newBuilder()
                        .setFilter(filter)
                        .setChange(TaskChange.TASK_CHANGE_PRIORITY)
                        .setPriority(7)
                        .build(),
                    steps::add));

    // then
    assertThat(result).isEqualTo(new BulkResult(MANY, MANY, 0, List.of()));
    assertThat(steps).extracting(BulkResult::changed).containsExactly(1_000L, 2_000L, 2_500L);

    // when it is only looked at
    JsonObject preview = json("task", "bulk", "cancel", "--queue", "run-1");

    // then
    assertThat(preview.get("matching").getAsLong()).isEqualTo(MANY);
    assertThat(preview.getAsJsonArray("tasks")).hasSize(10);
    assertThat(json("task", "count", "--state", "pending").get("count").getAsLong())
        .isEqualTo(MANY + 1);
    assertThat(caxton("task", "bulk", "cancel", "--yes"))
        .contains("requires at least one filter option");
    assertThat(exitCode).isEqualTo(ExitCode.USAGE);
    assertThat(
            json("task", "bulk", "cancel", "--queue", "run-1", "--yes").get("changed").getAsLong())
        .isEqualTo(MANY);

    // when queues are deleted: one has a task that waits
    JsonObject found = json("queue", "delete", "--prefix", "run-");
    String refused = caxton("queue", "delete", "run-2");

    // then
    assertThat(found.getAsJsonArray("names").toString()).isEqualTo("[\"run-1\"]");
    assertThat(refused).contains("has 1 unfinished tasks");
    assertThat(exitCode).isEqualTo(ExitCode.FAILED);
    assertThat(caxton("queue", "delete", "run-1")).contains("1 queue deleted");
    caxton("queue", "get", "run-1");
    assertThat(exitCode).isEqualTo(ExitCode.NOT_FOUND);

    // and an agent that lives stays
    CaxtonException.join(
        client.agents().register(RegisterAgentRequest.newBuilder().setAgentId("a").build()));
    assertThat(caxton("agent", "delete", "a"))
        .contains("agent \"a\" cannot be deleted while it is running");

    // when the last queue is emptied
    caxton("task", "bulk", "purge", "--prefix", "x", "--yes");

    // then it goes by itself
    Awaitility.await().until(() -> queues(client).isEmpty());
  }

  private static List<Queue> queues(CaxtonClient client) {
    return CaxtonException.join(client.queues().list(ListQueuesRequest.getDefaultInstance()))
        .getQueuesList();
  }
}
