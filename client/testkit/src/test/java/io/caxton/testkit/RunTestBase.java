package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.TaskHandler;
import io.caxton.v1.Budget;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ListBudgetsRequest;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.ListQuestionsRequest;
import io.caxton.v1.NewTask;
import io.caxton.v1.Question;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.Task;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;

/** A cluster for each test, and short words for what tests of runs do with it. */
abstract class RunTestBase {
  final TestCluster caxton = TestCluster.start();
  final CaxtonClient client = caxton.client();
  final List<String> calls = new CopyOnWriteArrayList<>();
  private final Deque<AutoCloseable> open = new ArrayDeque<>(List.of(caxton));

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable one : open) {
      one.close();
    }
  }

  final <T extends AutoCloseable> T closing(T resource) {
    open.push(resource);
    return resource;
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  static ConditionFactory soon() {
    return Awaitility.await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20));
  }

  final ByteString called(String what) {
    calls.add(what);
    return bytes(what);
  }

  final Agent agent(String queue, TaskHandler handler) {
    return closing(
        Agent.builder(client).id(queue).queues(queue).concurrency(50).handler(handler).start());
  }

  static NewTask.Builder task(String queue, String payload) {
    return NewTask.newBuilder().setQueue(queue).setPayload(bytes(payload));
  }

  static NewTask.Builder retried(String queue, int attempts) {
    return task(queue, "")
        .setRetry(RetryPolicy.newBuilder().setAttemptsMax(attempts).setBackoffMaxMillis(100));
  }

  final String submit(NewTask.Builder task) {
    return client.tasks().submit(task.build()).join().getTaskId();
  }

  final Task ended(String id) {
    return client.tasks().await(id, Duration.ofSeconds(60)).join();
  }

  final String result(String id) {
    Task task = ended(id);
    assertThat(task.getState()).as("%s", task).isEqualTo(TaskState.TASK_STATE_COMPLETED);
    return task.getResult().toStringUtf8();
  }

  final void awaitRemark(String id, String words) {
    soon()
        .untilAsserted(
            () ->
                assertThat(
                        client
                            .tasks()
                            .explain(id, ReadOptions.getDefaultInstance())
                            .join()
                            .getRemarks(0)
                            .getText())
                    .contains(words));
  }

  final void retry(String id, String key) {
    assertThat(ended(id).getState()).isEqualTo(TaskState.TASK_STATE_DEAD);
    client
        .tasks()
        .change(
            ChangeTasksRequest.newBuilder()
                .setChange(TaskChange.TASK_CHANGE_RESUME)
                .setFilter(TaskFilter.newBuilder().setTaskId(id))
                .addRetryKeys(key)
                .build())
        .join();
  }

  final Question openQuestion() {
    return soon()
        .until(
            () -> client.questions().list(ListQuestionsRequest.getDefaultInstance()).join(),
            all -> all.getQuestionsCount() > 0)
        .getQuestions(0);
  }

  final Budget budget() {
    return client.budgets().list(ListBudgetsRequest.getDefaultInstance()).join().getBudgets(0);
  }

  final List<RecordedEffect> unknown() {
    return client
        .runs()
        .effects(ListEffectsRequest.newBuilder().setUnknown(true).build())
        .join()
        .getEffectsList();
  }
}
