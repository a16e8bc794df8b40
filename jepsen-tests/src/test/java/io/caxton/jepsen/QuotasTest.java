package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.QuotaExceeded;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.v1.NewTask;
import io.caxton.v1.SetQuotaRequest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("api")
class QuotasTest {
  @RegisterExtension static final SharedNode shared = new SharedNode();

  private final CaxtonClient client = shared.client();

  private static Cli.Result caxton(String line) {
    return shared.caxton(line.split(" ", -1));
  }

  @Test
  void shouldRejectOneFleetUntilItHasRoom() {
    caxton("quota set --stored-bytes 10GiB --waiting-tasks 100000 --requests-per-second 500")
        .succeeded();
    client.quotas().set(SetQuotaRequest.newBuilder().setWaitingTasks(1).build()).join();
    NewTask task = NewTask.getDefaultInstance();
    client.tasks().submit(task).join();

    assertThatThrownBy(() -> CaxtonException.join(client.tasks().submit(task)))
        .isInstanceOfSatisfying(
            QuotaExceeded.class,
            full ->
                assertThat(full.quota() + " " + full.usage() + "/" + full.limit())
                    .isEqualTo("waiting_tasks 1/1"));
    client.fleet("other").tasks().submit(task).join();
    assertThat(shared.json("quota", "get").getAsJsonObject("quota").get("stored_bytes").getAsLong())
        .isEqualTo(10L << 30);
    assertThat(caxton("quota list").output()).contains("other", "none", "500");

    caxton("queue purge default --yes").succeeded();
    client.tasks().submit(task).join();
    caxton("quota delete").succeeded();
    client.tasks().submit(task).join();
  }

  @Test
  void shouldStopAScheduleAtTheByteLimit() {
    client
        .tasks()
        .submit(NewTask.newBuilder().setPayload(ByteString.copyFrom(new byte[2_000])).build())
        .join();
    caxton("schedule put tick --every 1s --overlap allow").succeeded();
    caxton("quota set --stored-bytes 1KiB").succeeded();
    assertThat(caxton("schedule trigger tick").output())
        .contains("stored_bytes", "of 1024", "caxton quota set");
    await().until(() -> caxton("schedule get tick").output().contains("stored_bytes"));
  }

  @Test
  void shouldFinishAWorkflowThatIsHeldBackWithoutUsingAnAttempt() throws Exception {
    Workflow<Integer, Integer> parent = Workflow.of("parent", Integer.class, Integer.class);
    Workflow<Integer, Integer> child = Workflow.of("child", Integer.class, Integer.class);
    caxton("quota set --waiting-tasks 1 --requests-per-second 20").succeeded();
    var handle = parent.submit(client, 3);
    caxton("quota set --stored-bytes 1").succeeded();
    try (Worker parents =
        Worker.builder(client)
            .handle(
                parent,
                (run, count) ->
                    run.all(
                            "all",
                            IntStream.range(0, count)
                                .mapToObj(i -> run.start("c" + i, child, i))
                                .toList())
                        .size())
            .start()) {
      await()
          .until(() -> client.tasks().get(handle.id()).join(), task -> task.getNotBeforeTick() > 0);
      try (Worker children = Worker.builder(client).handle(child, (run, i) -> i).start()) {
        assertThat(handle.result(Clusters.PATIENCE)).isEqualTo(3);
      }
    }
    assertThat(client.tasks().get(handle.id()).join().getFailuresList()).isEmpty();
  }

  @Test
  void shouldExplainBadInput() {
    assertThat(caxton("quota set").output()).contains("no limit was given");
    assertThat(caxton("quota set --stored-bytes 10XB").output()).contains("10XB", "10GiB");
    assertThat(caxton("quota set --waiting-tasks -1").output()).contains("--waiting-tasks", "-1");
  }
}
