package io.caxton.jepsen.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.state.StateType;
import io.caxton.server.EmbeddedNode;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.ListQuestionsRequest;
import io.caxton.v1.NewTask;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** One real server for each test class, with helpers to start agents and check their tasks. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AttemptTestBase {
  static final StateType<Long> COUNT =
      StateType.of(
          "count",
          () -> 0L,
          (count, event) -> count + 1,
          count -> ByteString.copyFromUtf8(count.toString()),
          bytes -> Long.valueOf(bytes.toStringUtf8()));

  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  Path dir;
  EmbeddedNode node;
  CaxtonClient client;

  @BeforeAll
  void startServer(@TempDir Path temporary) {
    dir = temporary;
    node = closing(EmbeddedNode.start(dir.resolve("n1"), Instant.now()));
    client = closing(CaxtonClient.builder().addresses(node.address()).build());
  }

  @AfterAll
  void closeAll() throws Exception {
    for (AutoCloseable resource : open) {
      resource.close();
    }
  }

  final <T extends AutoCloseable> T closing(T resource) {
    open.push(resource);
    return resource;
  }

  static ConditionFactory soon() {
    return Awaitility.await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(50));
  }

  final WorkerProcess worker(String queue, Map<String, String> environment, String... options)
      throws IOException {
    List<String> all = new ArrayList<>(List.of("--addresses", node.address(), "--queue", queue));
    all.addAll(List.of(options));
    WorkerProcess worker = closing(WorkerProcess.start(dir, environment, all));
    worker.awaitLog("waits for tasks");
    return worker;
  }

  static NewTask.Builder task(String queue, String id, String payload, int attempts) {
    return NewTask.newBuilder()
        .setQueue(queue)
        .setId(id)
        .setPayload(ByteString.copyFromUtf8(payload))
        .setRetry(RetryPolicy.newBuilder().setAttemptsMax(attempts));
  }

  final void submit(NewTask.Builder task) {
    client.tasks().submit(task.build()).join();
  }

  final Task get(String id) {
    return client.tasks().get(id).join();
  }

  final Task expect(String id, TaskState state, int charged, String... causes) {
    soon()
        .untilAsserted(
            () -> {
              Task task = get(id);
              assertThat(task.getState()).as("%s %s", id, task.getFailuresList()).isEqualTo(state);
              assertThat(task.getFailuresList())
                  .as(id)
                  .extracting(FailedAttempt::getCause)
                  .containsExactly(causes);
              assertThat(task.getAttemptsCharged()).as(id).isEqualTo(charged);
            });
    return get(id);
  }

  final List<String> lines(String file) throws IOException {
    return Files.exists(dir.resolve(file)) ? Files.readAllLines(dir.resolve(file)) : List.of();
  }

  final void answerQuestions(int count) {
    soon()
        .until(
            () -> client.questions().list(ListQuestionsRequest.getDefaultInstance()).join(),
            all -> all.getQuestionsCount() == count)
        .getQuestionsList()
        .forEach(question -> client.questions().answer(question.getId(), "yes", "tester").join());
  }
}
