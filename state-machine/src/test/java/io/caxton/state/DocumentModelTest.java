package io.caxton.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.state.document.DocumentReads;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.testing.history.RandomDocuments;
import io.caxton.state.testing.history.RandomHistory;
import io.caxton.v1.Command;
import io.caxton.v1.Document;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetDocumentsRequest;
import io.caxton.v1.ListDocumentsRequest;
import io.caxton.v1.PurgeDocumentsRequest;
import io.caxton.v1.Reply;
import io.caxton.v1.WriteDocumentsRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares documents with a sorted map, through flushes, compactions and restarts. */
class DocumentModelTest {
  private static final Comparator<String> ORDER =
      Comparator.comparing(
          ByteString::copyFromUtf8, ByteString.unsignedLexicographicalComparator());

  private final TestReplica replica = new TestReplica(RandomHistory.LIMITS);
  private final NavigableMap<String, Document> model = new TreeMap<>(ORDER);

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2})
  void shouldBehaveLikeASortedMap(long seed, @TempDir Path folder) {
    Random random = new Random(seed);
    SnapshotChain snapshots = new SnapshotChain(folder, RandomHistory.LIMITS);
    replica.raiseLevel();

    for (int i = 0; i < 1_000; i++) {
      replica.wallMillis += 50L * random.nextInt(3);
      model
          .values()
          .removeIf(
              one ->
                  one.getExpiresWallMillis() != 0
                      && one.getExpiresWallMillis() <= replica.wallMillis);
      switch (random.nextInt(20)) {
        case 0 -> purge(RandomDocuments.key(random));
        case 1 -> sweep();
        default -> write(RandomDocuments.writes(random, this::revision));
      }
      if (i % 15 == 0) {
        replica.machine = snapshots.next(replica.machine, random);
      }
      assertRange(random);
      assertGet(RandomDocuments.key(random));
    }

    assertThat(snapshots.tableCompactions()).isPositive();
    purge("");
    assertThat(replica.machine.freeze().fleets()).as("fleets with leftover rows").isEmpty();
    assertThat(replica.machine.nextDeadlineWallMillis()).isEqualTo(Long.MAX_VALUE);
  }

  private long revision(String key) {
    return model.getOrDefault(key, Document.getDefaultInstance()).getRevision();
  }

  private void write(List<DocumentWrite> writes) {
    Reply reply =
        replica.reply(
            Command.newBuilder()
                .setWriteDocuments(WriteDocumentsRequest.newBuilder().addAllWrites(writes)));
    if (writes.stream()
        .anyMatch(
            one ->
                one.hasExpectedRevision() && one.getExpectedRevision() != revision(one.getKey()))) {
      assertThat(reply.getRefusal().getReason()).isEqualTo(ErrorReason.REVISION_MISMATCH);
      return;
    }
    int deleted = 0;
    for (DocumentWrite write : writes) {
      if (write.hasValue()) {
        model.put(write.getKey(), written(write));
      } else if (write.getDelete() && model.remove(write.getKey()) != null) {
        deleted++;
      }
    }
    assertThat(reply.getWriteDocuments().getRevision()).isEqualTo(replica.machine.position());
    assertThat(reply.getWriteDocuments().getDeleted()).isEqualTo(deleted);
  }

  private Document written(DocumentWrite write) {
    return Document.newBuilder()
        .setKey(write.getKey())
        .setValue(write.getValue())
        .setValueBytes(write.getValue().size())
        .setRevision(replica.machine.position())
        .setUpdatedWallMillis(replica.wallMillis)
        .setExpiresWallMillis(
            write.getTtlMillis() == 0 ? 0 : replica.wallMillis + write.getTtlMillis())
        .build();
  }

  private void purge(String prefix) {
    int before = model.size();
    model.keySet().removeIf(key -> key.startsWith(prefix));
    Reply reply =
        replica.reply(
            Command.newBuilder()
                .setPurgeDocuments(
                    PurgeDocumentsRequest.newBuilder().setPrefix(prefix).setAll(prefix.isEmpty())));
    assertThat(reply.getPurgeDocuments().getDeleted()).isEqualTo(before - model.size());
  }

  private void sweep() {
    replica.sweep();
    assertThat(replica.machine.freeze().fleet("").table(FleetTable.DOCUMENTS))
        .hasSize(model.size());
  }

  private void assertGet(String key) {
    GetDocumentsRequest request = GetDocumentsRequest.newBuilder().addKeys(key).build();
    assertThat(DocumentReads.get(replica.machine.freeze(), request, any -> true).getDocumentsList())
        .isEqualTo(Stream.ofNullable(model.get(key)).toList());
  }

  private void assertRange(Random random) {
    Supplier<String> limit = () -> random.nextInt(3) == 0 ? RandomDocuments.key(random) : "";
    ListDocumentsRequest.Builder request =
        ListDocumentsRequest.newBuilder()
            .setPrefix(limit.get())
            .setStartKey(limit.get())
            .setEndKey(limit.get())
            .setDescending(random.nextBoolean());
    List<Document> expected =
        model.tailMap(request.getStartKey()).values().stream()
            .filter(one -> one.getKey().startsWith(request.getPrefix()))
            .filter(
                one ->
                    request.getEndKey().isEmpty()
                        || ORDER.compare(one.getKey(), request.getEndKey()) < 0)
            .toList();
    List<Document> listed = new ArrayList<>();
    do {
      request.getPageBuilder().setSize(1 + random.nextInt(8));
      var page = DocumentReads.list(replica.machine.freeze(), request.build(), any -> true);
      listed.addAll(page.getDocumentsList());
      request.getPageBuilder().setToken(page.getNextPageToken());
    } while (!request.getPage().getToken().isEmpty());
    assertThat(listed).isEqualTo(request.getDescending() ? expected.reversed() : expected);
  }
}
