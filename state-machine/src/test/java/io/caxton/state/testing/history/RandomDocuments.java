package io.caxton.state.testing.history;

import com.google.protobuf.ByteString;
import io.caxton.state.fleet.FleetTable;
import io.caxton.v1.Agent;
import io.caxton.v1.Command;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.StoredDocument;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFence;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The part of a random history with documents. */
public final class RandomDocuments {
  /** Includes the index's separator bytes, and two characters that UTF-16 orders differently. */
  private static final List<String> PARTS =
      List.of("a", "/", "\0", "\1", "ｚ", "😀", "é".repeat(256));

  private RandomDocuments() {}

  static void fill(Command.Builder command, Random random, RandomHistory history) {
    Map<String, StoredDocument> rows = history.state().fleet("").rows(FleetTable.DOCUMENTS);
    List<DocumentWrite> writes =
        writes(
            random,
            key ->
                rows.getOrDefault(key, StoredDocument.getDefaultInstance())
                    .getDocument()
                    .getRevision());
    Agent agent = history.agent();
    switch (random.nextInt(6)) {
      case 0 ->
          command
              .getPurgeDocumentsBuilder()
              .setCall(history.call())
              .setFleet(history.fleet())
              .setPrefix(key(random));
      case 1 ->
          command
              .getCommitBuilder()
              .setCall(history.call())
              .setAgentId(agent.getId())
              .setEpoch(agent.getEpoch())
              .addAllDocuments(writes);
      case 2 -> {
        String id =
            history.runningAt(agent).stream()
                .map(Task::getId)
                .sorted()
                .findFirst()
                .orElseGet(history::taskId);
        long fence = history.state().task("", id).map(Task::getFence).orElse(0L);
        command
            .getWriteDocumentsBuilder()
            .setCall(history.call())
            .addAllWrites(writes)
            .setTaskFence(TaskFence.newBuilder().setTaskId(id).setFence(Math.max(1, fence)));
      }
      default ->
          command
              .getWriteDocumentsBuilder()
              .setCall(history.call())
              .setFleet(history.fleet())
              .addAllWrites(writes);
    }
  }

  public static String key(Random random) {
    return random
        .ints(1 + random.nextInt(2), 0, PARTS.size())
        .mapToObj(PARTS::get)
        .collect(Collectors.joining());
  }

  /** A batch whose conditions mostly hold for these revisions. */
  public static List<DocumentWrite> writes(Random random, ToLongFunction<String> revisions) {
    Map<String, DocumentWrite> writes = new LinkedHashMap<>();
    for (int i = random.nextInt(6); i >= 0; i--) {
      DocumentWrite.Builder write = DocumentWrite.newBuilder().setKey(key(random));
      switch (random.nextInt(8)) {
        case 0 -> write.setDelete(true);
        case 1 -> write.setCheckOnly(true);
        default -> {
          byte[] value = new byte[random.nextInt(3) + (random.nextInt(3) == 0 ? 4_096 : 0)];
          random.nextBytes(value);
          write.setValue(ByteString.copyFrom(value)).setTtlMillis(random.nextInt(3) * 1_000L);
        }
      }
      if (write.getCheckOnly() || random.nextInt(3) == 0) {
        write.setExpectedRevision(
            random.nextInt(6) == 0 ? random.nextInt(2) : revisions.applyAsLong(write.getKey()));
      }
      writes.put(write.getKey(), write.build());
    }
    return List.copyOf(writes.values());
  }
}
