package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.GrantedTasks;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.Schedule;
import io.caxton.v1.ScheduleSpec;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("storage")
@Tag("long")
class FullMemoryTest {
  private static final int HEAP_MEGABYTES = 224;
  private static final ByteString PAYLOAD = ByteString.copyFrom(new byte[60 << 10]);

  /** More than such a heap could hold. */
  private static final int SCHEDULES = (HEAP_MEGABYTES << 20) / PAYLOAD.size();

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

    ask.submit("t1", QUEUE);
    ask.submit("t2", QUEUE);
    List<String> schedules = new ArrayList<>();

    // when the state keeps growing, then at some time no more is taken, and no node dies
    assertMemoryLow(() -> fill(client, schedules));
    assertMemoryLow(() -> ask.submit("t3", QUEUE));
    assertThat(cluster.nodes()).allMatch(TestNode::isAlive);

    // and new workers can finish tasks
    finishOne(ask, "a1");

    // and all nodes come back with the same heaps, and know that they are full
    cluster.killAll();
    cluster.restartDown();
    finishOne(ask, "a2");
    assertMemoryLow(() -> fill(client, schedules));

    // and there is room again once the schedules are deleted
    schedules.stream()
        .map(id -> client.schedules().delete(id, OptionalLong.empty()))
        .toList()
        .forEach(CaxtonException::join);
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

  private static void assertMemoryLow(Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            CaxtonException.class,
            refused -> assertThat(refused.reason()).isEqualTo(ErrorReason.MEMORY_LOW));
  }

  /** Adds schedules, which stay on the heap, until one is rejected. */
  static void fill(CaxtonClient client, List<String> ids) {
    ScheduleSpec.At.Builder nextWeek =
        ScheduleSpec.At.newBuilder()
            .setWallMillis(System.currentTimeMillis() + Duration.ofDays(7).toMillis());
    Schedule.Builder schedule =
        Schedule.newBuilder()
            .setSpec(ScheduleSpec.newBuilder().setAt(nextWeek))
            .setTask(NewTask.newBuilder().setQueue(QUEUE).setPayload(PAYLOAD));
    while (ids.size() < SCHEDULES) {
      CaxtonException.join(
          client.schedules().put(schedule.setId("s" + ids.size()).build(), OptionalLong.empty()));
      ids.add(schedule.getId());
    }
  }
}
