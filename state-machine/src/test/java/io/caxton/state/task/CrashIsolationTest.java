package io.caxton.state.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Agent;
import io.caxton.v1.Command;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.TaskState;
import io.caxton.v1.WorkerDeclaration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrashIsolationTest {
  private final TestReplica replica = new TestReplica();
  private int leaseMillis;

  /** The process dies whenever it is granted the culprit. Otherwise it completes what it has. */
  @ParameterizedTest
  @CsvSource({
    "20, 0, healthy",
    "20, 0, other",
    "20, 2, healthy",
    "20, 2, other",
    "900, 3, healthy"
  })
  void shouldFailOnlyTheRunThatCrashesItsWorker(int healthy, int attempts, String queue) {
    List<String> ids = IntStream.range(0, healthy).mapToObj(i -> "h" + i).toList();
    replica.raiseLevel();
    ids.forEach(id -> submit(id, "healthy", attempts));
    submit("culprit", queue, attempts);
    work();
    assertThat(ids).allMatch(id -> replica.task(id).getState() == TaskState.TASK_STATE_COMPLETED);
    assertThat(replica.task("culprit").getState()).isEqualTo(TaskState.TASK_STATE_DEAD);
    assertThat(replica.task("culprit").getFailuresList().getLast().getMessage())
        .contains("probably crashes its worker");
  }

  @ParameterizedTest
  @CsvSource({"0, 5", "1, 1", "2, 2", "3, 3"})
  void shouldGiveALoneRunExactlyItsAttempts(int attempts, int crashes) {
    replica.raiseLevel();
    submit("culprit", "other", attempts);
    assertThat(work()).isEqualTo(crashes);
  }

  @Test
  void shouldNeverRepeatARunWithOneAttempt() {
    replica.raiseLevel();
    submit("once", "other", 1);
    submit("culprit", "other", 0);
    work();
    assertThat(replica.task("once").getState()).isEqualTo(TaskState.TASK_STATE_DEAD);
  }

  @Test
  void shouldIsolateRunsWhoseLeasesEndBeforeTheirAgentsDoes() {
    leaseMillis = 60_000;
    shouldFailOnlyTheRunThatCrashesItsWorker(20, 0, "healthy");
  }

  private void submit(String id, String queue, int attempts) {
    replica.submit(
        NewTask.newBuilder()
            .setId(id)
            .setLeaseMillis(10_500)
            .setQueue(queue)
            .setRetry(RetryPolicy.newBuilder().setAttemptsMax(attempts)));
  }

  private int work() {
    int crashes = 0;
    for (int round = 0; round < 40; round++) {
      Map<Grant, Agent> held = new LinkedHashMap<>();
      for (String queue : List.of("healthy", "other")) {
        Agent agent =
            replica
                .reply(
                    Command.newBuilder()
                        .setRegisterAgent(
                            RegisterAgentRequest.newBuilder()
                                .setAgentId(queue)
                                .setInstance("process")
                                .setLeaseMillis(leaseMillis)
                                .setWorker(WorkerDeclaration.newBuilder().setQueue(queue))))
                .getRegisterAgent()
                .getAgent();
        replica.grants(agent, 1_000, queue).forEach(grant -> held.put(grant, agent));
      }
      if (held.keySet().stream().anyMatch(grant -> grant.getTaskId().equals("culprit"))) {
        crashes++;
      } else {
        held.forEach((grant, agent) -> replica.completeOne(agent, grant));
      }
      replica.pass(11_000);
      replica.pass(11_000);
    }
    return crashes;
  }
}
