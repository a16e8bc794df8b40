package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.AgentEpoch;
import io.caxton.v1.AdvanceClockRequest;
import io.caxton.v1.AdvanceClockResponse;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class AdvanceClockTest extends RunTestBase {
  private static final Duration MONTH = Duration.ofDays(30);

  private static AdvanceClockRequest.Builder impatientMonth() {
    return AdvanceClockRequest.newBuilder().setMillis(MONTH.toMillis()).setPatienceMillis(50);
  }

  private Task get(String id) {
    return client.tasks().get(id).join();
  }

  @Test
  void shouldFinishDelayedWorkBeforeResponding() {
    agent("work", task -> bytes("done"));
    String due = submit(task("work", "").setDelayMillis(MONTH.toMillis()));
    String later = submit(task("work", "").setDelayMillis(MONTH.plusHours(1).toMillis()));
    Instant before = caxton.now();

    assertThat(client.cluster().advanceClock(MONTH).join())
        .isBetween(before.plus(MONTH), caxton.now());

    assertThat(get(due).getState()).isEqualTo(TaskState.TASK_STATE_COMPLETED);
    assertThat(get(later).getState()).isEqualTo(TaskState.TASK_STATE_PENDING);
  }

  @Test
  void shouldKeepTheLeaseOfASlowHandlerButEnforceItsTimeout() {
    CountDownLatch end = new CountDownLatch(1);
    agent(
        "work",
        task -> {
          called("start");
          end.await();
          return bytes("attempt " + task.attempt());
        });
    String slow = submit(task("work", ""));
    String limited = submit(retried("work", 1).setAttemptTimeoutMillis(3_600_000));
    soon().until(() -> calls.size() == 2);

    AdvanceClockResponse response = client.cluster().advanceClock(impatientMonth().build()).join();
    end.countDown();

    assertThat(response.getBusyAgentsList()).containsExactly("work");
    assertThat(result(slow)).isEqualTo("attempt 1");
    assertThat(get(limited).getFailures(0).getCause()).isEqualTo("attempt_timeout");
  }

  @Test
  void shouldExpireTheLeasesOfAPollingAgentOnlyOnRequest() {
    AgentEpoch agent =
        AgentEpoch.of(
            client
                .agents()
                .register(RegisterAgentRequest.newBuilder().setAgentId("a").build())
                .join());
    String id = submit(task("default", ""));
    client.tasks().of(agent).claim(ClaimTasksRequest.getDefaultInstance()).join();

    client.cluster().advanceClock(MONTH).join();
    assertThat(get(id).getState()).isEqualTo(TaskState.TASK_STATE_RUNNING);

    client.cluster().advanceClock(impatientMonth().setExpireLeases(true).build()).join();
    assertThat(get(id).getState()).isEqualTo(TaskState.TASK_STATE_PENDING);
  }

  @Test
  void shouldRejectADurationOutOfRange() {
    assertThatThrownBy(
            () -> client.cluster().advanceClock(impatientMonth().setMillis(-1).build()).join())
        .hasMessageContaining("millis");
    assertThatThrownBy(() -> client.cluster().advanceClock(MONTH.negated()))
        .hasMessageContaining("negative");
  }
}
