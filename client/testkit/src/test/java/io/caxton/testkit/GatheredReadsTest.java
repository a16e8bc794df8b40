package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NewTask;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Reads of many callers share calls; each gets what it would have got alone. */
@ExtendWith(CaxtonExtension.class)
class GatheredReadsTest {
  @Test
  void shouldGiveEachItsOwnTaskOrRefusal(CaxtonClient client) {
    List<String> ids = store(client, 50, 10);
    ids.add(20, "nobody");

    List<CompletableFuture<Task>> reads = readAtOnce(client, ids);

    CaxtonException alone = failure(client.tasks().get("nobody"));
    CaxtonException shared = failure(reads.remove(20));
    assertThat(shared.reason()).isEqualTo(ErrorReason.NOT_FOUND);
    assertThat(shared).hasSameClassAs(alone).hasMessage(alone.getMessage());
    ids.remove("nobody");
    assertThat(reads).map(read -> read.join().getId()).isEqualTo(ids);
  }

  @Test
  void shouldBlameOnlyTheMalformedId(CaxtonClient client) {
    List<String> ids = store(client, 20, 10);
    ids.add("no id!");

    List<CompletableFuture<Task>> reads = readAtOnce(client, ids);

    assertThat(failure(reads.removeLast())).hasMessageContaining("task_id ");
    assertThat(reads).map(read -> read.join().getId()).isEqualTo(ids.subList(0, 20));
  }

  @Test
  void shouldReadMoreThanFitsIntoOneAnswer(CaxtonClient client) {
    List<String> ids = store(client, 12, 400_000);

    assertThat(readAtOnce(client, ids))
        .map(read -> read.join())
        .allMatch(task -> task.getPayload().size() == 400_000)
        .map(Task::getId)
        .isEqualTo(ids);
  }

  private static List<String> store(CaxtonClient client, int count, int payloadBytes) {
    NewTask task =
        NewTask.newBuilder().setPayload(ByteString.copyFrom(new byte[payloadBytes])).build();
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ids.add(client.tasks().submit(task).join().getTaskId());
    }
    return ids;
  }

  /** From an answer's callback: its thread brings no other answer until all are asked for. */
  private static List<CompletableFuture<Task>> readAtOnce(CaxtonClient client, List<String> ids) {
    return new ArrayList<>(
        client
            .tasks()
            .get(ids.getFirst())
            .thenApply(first -> ids.stream().map(id -> client.tasks().get(id)).toList())
            .join());
  }

  private static CaxtonException failure(CompletableFuture<?> read) {
    return (CaxtonException) read.handle((answer, thrown) -> thrown.getCause()).join();
  }
}
