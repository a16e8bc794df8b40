package io.caxton.jepsen.workload.documents;

import io.caxton.client.CaxtonException;
import io.caxton.client.DocumentBatch;
import io.caxton.client.Documents;
import io.caxton.jepsen.history.Operation;
import io.caxton.jepsen.workload.Caller;
import io.caxton.jepsen.workload.KeyLane;
import io.caxton.v1.Document;
import io.caxton.v1.ErrorReason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** One process that reads, writes and purges groups of documents. */
final class DocumentsClient {
  private static final List<String> NAMES = List.of("a", "b", "é", "😀");

  /** Makes a value large enough to be stored separately from its key. */
  private static final String PADDING = " ".repeat(5_000);

  private final Documents documents;
  private final Caller caller;
  private final Random random;
  private final AtomicLong values;

  DocumentsClient(Documents documents, Caller caller, Random random, AtomicLong values) {
    this.documents = documents;
    this.caller = caller;
    this.random = random;
    this.values = values;
  }

  void step(KeyLane lane) {
    String group = lane.key();
    int dice = random.nextInt(100);
    if (dice < 5) {
      caller.change(
          "purge",
          group,
          null,
          () -> CaxtonException.join(documents.deletePrefix(group + '/')),
          deleted -> deleted);
    } else if (dice < 30) {
      write(group, List.of(), List.of());
    } else {
      read(group).filter(seen -> dice < 80).ifPresent(seen -> write(group, someNames(), seen));
    }
    lane.ended(group, caller.lastIsKnown());
  }

  Optional<List<Document>> read(String group) {
    return caller.look("read", group, null, () -> fetch(group + '/'), DocumentsClient::contents);
  }

  private List<Document> fetch(String prefix) {
    return switch (random.nextInt(3)) {
      case 0 -> documents.scan(prefix).toList();
      case 1 -> documents.scanDescending(prefix).toList();
      default ->
          List.copyOf(
              CaxtonException.join(documents.getAll(NAMES.stream().map(prefix::concat).toList()))
                  .values());
    };
  }

  /** Writes on the condition that the documents named in {@code unchanged} are still as seen. */
  private void write(String group, List<String> unchanged, List<Document> seen) {
    DocumentBatch batch = new DocumentBatch();
    Map<String, Long> conditions = new TreeMap<>();
    for (String name : unchanged) {
      Optional<Document> known = seen.stream().filter(one -> name(one).equals(name)).findFirst();
      batch.ifRevision(group + '/' + name, known.map(Document::getRevision).orElse(0L));
      conditions.put(name, known.map(DocumentsClient::value).orElse(DocumentsModel.ABSENT));
    }
    Map<String, Long> changes = new TreeMap<>();
    for (String name : someNames()) {
      if (random.nextInt(4) == 0) {
        changes.put(name, DocumentsModel.ABSENT);
        batch.delete(group + '/' + name);
      } else {
        changes.put(name, values.incrementAndGet());
        batch.put(group + '/' + name, changes.get(name) + (random.nextBoolean() ? PADDING : ""));
      }
    }
    caller.change(
        "write",
        group,
        Operation.map("if", conditions, "set", changes),
        () -> tryWrite(batch),
        held -> held);
  }

  private boolean tryWrite(DocumentBatch batch) {
    try {
      CaxtonException.join(documents.write(batch));
      return true;
    } catch (CaxtonException failure) {
      if (failure.definite() && failure.reason() == ErrorReason.REVISION_MISMATCH) {
        return false;
      }
      throw failure;
    }
  }

  private List<String> someNames() {
    return random.ints(3, 0, NAMES.size()).distinct().mapToObj(NAMES::get).toList();
  }

  static Map<String, Long> contents(List<Document> group) {
    return group.stream().collect(Collectors.toMap(DocumentsClient::name, DocumentsClient::value));
  }

  private static String name(Document document) {
    return document.getKey().substring(document.getKey().lastIndexOf('/') + 1);
  }

  private static long value(Document document) {
    return Long.parseLong(document.getValue().toStringUtf8().strip());
  }
}
