package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.DefiniteFailure;
import io.caxton.client.DocumentBatch;
import io.caxton.client.Documents;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import io.caxton.client.store.ObjectStore;
import io.caxton.v1.Document;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.MergeStepsRequest;
import io.caxton.v1.Page;
import io.caxton.v1.Task;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DocumentsTest extends RunTestBase {
  private static final StateType<Long> COUNT =
      StateType.of(
          "count",
          () -> 0L,
          (count, event) -> count + 1,
          count -> bytes(count.toString()),
          saved -> Long.valueOf(saved.toStringUtf8()));

  private final Documents documents = client.documents();

  private static void assertFails(ErrorReason reason, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            DefiniteFailure.class, failure -> assertThat(failure.reason()).isEqualTo(reason));
  }

  private void write(DocumentBatch batch) {
    CaxtonException.join(documents.write(batch));
  }

  private static DocumentBatch create(String key) {
    return new DocumentBatch().put(key, "new").ifAbsent(key);
  }

  @Test
  void shouldReadAndDeleteMoreThanFitsInOneCall() {
    List<String> keys = IntStream.range(1_000, 3_500).mapToObj(i -> "k/" + i).toList();
    for (int from = 0; from < keys.size(); from += 500) {
      DocumentBatch batch = new DocumentBatch().put("k0", "outside the prefix");
      keys.subList(from, from + 500).forEach(key -> batch.put(key, key));
      write(batch.put(keys.get(from / 500), "x".repeat(1 << 20)));
    }

    assertThat(documents.getAll(keys).join().keySet()).containsExactlyElementsOf(keys);
    assertThat(documents.scan("k/").map(Document::getKey)).isEqualTo(keys);
    assertThat(documents.scanDescending("k/").map(Document::getKey)).isEqualTo(keys.reversed());
    assertThat(documents.deletePrefix("k/").join()).isEqualTo(keys.size());
    assertThat(documents.deleteAll().join()).isOne();
  }

  @Test
  void shouldFreeTheKeyOfAnExpiredDocument() {
    String key = "😀".repeat(256);
    write(new DocumentBatch().put(key, "old", Duration.ofHours(1)));
    assertFails(ErrorReason.REVISION_MISMATCH, () -> write(create(key)));

    caxton.advance(Duration.ofHours(1));

    assertThat(documents.get(key).join()).isEmpty();
    write(create(key));
  }

  @Test
  void shouldAcceptOnlyTheFenceOfTheRunningAttempt() {
    agent(
        "q",
        task -> {
          assertFails(
              ErrorReason.LEASE_LOST,
              () -> write(create("stale").fencedBy(task.taskId(), task.fence() - 1)));
          write(create("current").fencedBy(task));
          return bytes(Long.toString(task.fence()));
        });
    String id = submit(retried("q", 1));
    long fence = Long.parseLong(result(id));

    assertFails(ErrorReason.TASK_FINISHED, () -> write(create("late").fencedBy(id, fence)));
    StatefulAgent<Long> agent =
        closing(
            StatefulAgent.builder(client, COUNT)
                .id("a")
                .onMessage((count, message) -> new Step())
                .start());
    assertFails(
        ErrorReason.TASK_FINISHED,
        () -> agent.step(count -> new Step().documents(create("late").fencedBy(id, fence))));
    assertThat(documents.scan("").map(Document::getKey)).containsExactly("current");
  }

  @Test
  void shouldCommitDocumentsWithTheirStepOrNotAtAll() {
    StatefulAgent<Long> agent =
        closing(
            StatefulAgent.builder(client, COUNT)
                .id("a")
                .queues("q")
                .onTask(
                    (count, task) ->
                        new Step()
                            .event("created")
                            .documents(create("once").put(task.taskId(), "")))
                .start());

    result(submit(retried("q", 1).setId("first")));
    Task second = ended(submit(retried("q", 1).setId("second")));

    assertThat(second.toString()).contains("expected to be absent");
    assertThat(agent.seq()).isOne();
    assertThat(documents.scan("").map(Document::getKey)).containsExactly("first", "once");
  }

  @Test
  void shouldNotBufferAStepWithDocuments(@TempDir Path journal) {
    CaxtonClient own = closing(caxton.newClient().callTimeout(Duration.ofSeconds(5)).build());
    StatefulAgent<Long> agent =
        closing(
            StatefulAgent.builder(own, COUNT)
                .id("a")
                .apart(journal)
                .onMessage((count, message) -> new Step())
                .start());
    caxton.close();
    agent.step(count -> new Step().event("before"));

    assertThatThrownBy(
            () -> agent.step(count -> new Step().event("rejected").documents(create("k"))))
        .hasMessageContaining("needs a majority");

    agent.step(count -> new Step().event("after"));
    assertThat(agent.apart().orElseThrow().steps()).isEqualTo(2);
  }

  @Test
  void shouldNotMergeAStepWithDocuments() {
    MergeStepsRequest.Builder merge = MergeStepsRequest.newBuilder().setAgentId("a");
    merge
        .addStepsBuilder()
        .getCommitBuilder()
        .setAgentId("a")
        .setWriter("w")
        .setNumber(1)
        .addAllDocuments(create("k").writes());

    assertThatThrownBy(client.commits().merge(merge.build())::join)
        .hasMessageContaining("cannot be buffered");
  }

  @Test
  void shouldKeepLargeValuesInTheStoreAndReportTheirReferences(@TempDir Path objects) {
    CaxtonClient storing =
        closing(caxton.newClient().store(ObjectStore.folder(objects), 65_536).build());
    ByteString large = bytes("x".repeat(3 << 20));
    ByteString embedded = storing.references().save(bytes("attachment"), "text/plain");

    storing.documents().put("large", large).join();
    storing.documents().put("embedding", bytes(" ".repeat(9_000)).concat(embedded)).join();

    assertThat(storing.documents().get("large").join().map(Document::getValue)).contains(large);
    assertThat(client.cluster().references(Page.getDefaultInstance()).join().getReferencesList())
        .hasSize(2);
  }
}
