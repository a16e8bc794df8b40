package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.GrantedTasks;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("storage")
@Tag("long")
class FullMemoryTest {
  private static final int HEAP_MEGABYTES = 224;
  private static final ByteString PAYLOAD = ByteString.copyFrom(new byte[4 << 10]);

  /** More than such a heap could hold. */
  private static final int TASKS = (HEAP_MEGABYTES << 20) / PAYLOAD.size();

  private static final int TASKS_AT_ONCE = 250;
  private static final String QUEUE = "full";
  private static final Duration LEASE = Duration.ofMinutes(10);

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldRefuseNewWorkBeforeTheStateOutgrowsTheHeapAndTakeItAgainWhenThereIsRoom() {
    TestCluster cluster = clusters.of(3);
    cluster.nodes().forEach(node -> node.jvmFlags(List.of("-Xmx" + HEAP_MEGABYTES + "m")));
    // Small heaps are collected often.
    cluster.set("election-timeout-min-millis", 1_500).set("election-timeout-max-millis", 3_000);
    cluster.start();
    CaxtonClient client = clusters.closing(cluster.client());
    Ask ask = new Ask(client);

    // when nobody takes what is submitted, then at some time no more is taken, and no node dies
    CaxtonException refused = fill(client).orElseThrow(() -> new AssertionError("all were taken"));
    assertThat(refused.reason()).as(refused.toString()).isEqualTo(ErrorReason.MEMORY_LOW);
    assertThat(cluster.nodes()).allMatch(TestNode::isAlive);

    // and new workers can finish tasks
    finishOne(ask, "a1");

    // and all nodes come back with the same heaps, and know that they are full
    cluster.killAll();
    cluster.restartDown();
    finishOne(ask, "a2");
    assertThat(fill(client)).map(CaxtonException::reason).contains(ErrorReason.MEMORY_LOW);

    // and there is room again once the queue is purged
    while (CaxtonException.join(client.queues().purge(QUEUE, 1_000)).getLeft() > 0) {}
    Awaitility.await()
        .ignoreExceptionsMatching(CaxtonException.class::isInstance)
        .untilAsserted(() -> ask.submit("after", QUEUE));
    assertThat(cluster.nodes()).allMatch(TestNode::isAlive);
  }

  private static void finishOne(Ask ask, String agentId) {
    GrantedTasks agent = ask.agent(agentId, LEASE);
    Grant grant = Ask.claim(agent, QUEUE, 1, LEASE, Ask.WAIT).getFirst();
    Ask.complete(agent, grant);
    assertThat(ask.task(grant.getTaskId()).getState()).isEqualTo(TaskState.TASK_STATE_COMPLETED);
  }

  /** Submits until it is refused; gives the first refusal. */
  private static Optional<CaxtonException> fill(CaxtonClient client) {
    // Tasks with a key stay in memory while they wait.
    NewTask.Builder task = NewTask.newBuilder().setQueue(QUEUE).setPayload(PAYLOAD);
    for (int i = 0; i < TASKS; i += TASKS_AT_ONCE) {
      List<CompletableFuture<?>> submits = new ArrayList<>();
      for (int j = 0; j < TASKS_AT_ONCE; j++) {
        submits.add(client.tasks().submit(task.setOrderingKey(i + "/" + j).build()));
      }
      try {
        submits.forEach(CaxtonException::join);
      } catch (CaxtonException refused) {
        System.out.printf("after %d tasks: %s%n", i, refused.getMessage());
        return Optional.of(refused);
      }
    }
    return Optional.empty();
  }
}
