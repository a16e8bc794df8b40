package example;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.DocumentBatch;
import io.caxton.client.Documents;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.TaskContext;
import java.time.Duration;
import java.util.stream.Collectors;

/** Stores each task's payload as a document, and returns the last three in key order. */
public final class NotesAgent {
  static ByteString handle(Documents documents, TaskContext task) {
    String key = "notes/" + task.taskId();
    DocumentBatch batch =
        new DocumentBatch()
            .put(key, task.payload(), Duration.ofDays(30))
            .put("latest-note", key)
            .fencedBy(task);
    documents.write(batch).join();

    String recent =
        documents
            .scanDescending("notes/")
            .limit(3)
            .map(note -> note.getValue().toStringUtf8())
            .collect(Collectors.joining(", "));
    return ByteString.copyFromUtf8(recent);
  }

  static Agent start(CaxtonClient client) {
    return Agent.builder(client)
        .id("note-taker")
        .queues("notes")
        .handler(task -> handle(client.documents(), task))
        .start();
  }

  public static void main(String[] addresses) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build()) {
      start(client).awaitStopped();
    }
  }
}
