package io.caxton.state.document;

import io.caxton.state.check.Checks;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.index.DocumentKeys;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.replica.StoredTimers;
import io.caxton.state.result.Refusals;
import io.caxton.state.table.DiskTable;
import io.caxton.state.task.OwnerGuard;
import io.caxton.v1.Document;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.PurgeDocumentsResponse;
import io.caxton.v1.Refusal;
import io.caxton.v1.StoredDocument;
import io.caxton.v1.StoredDocumentValue;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFence;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/** Checks and changes the documents of all fleets. */
public final class DocumentStore {
  /**
   * Larger values have their own table, so that conditions, deletes and key listings never read
   * them.
   */
  private static final int INLINE_BYTES_MAX = 4_096;

  private static final int SHOWN_CODE_POINTS_MAX = 100;

  private final Fleets fleets;
  private final Progress progress;
  private final StoredTimers<StoredDocument> expiries;

  public DocumentStore(Replica replica) {
    fleets = replica.fleets();
    progress = replica.progress();
    expiries =
        new StoredTimers<>(replica.deadlines().wall(), FleetTable.DOCUMENTS, DocumentKeys.EXPIRY);
  }

  /** False for null, and for an expired row that no sweep has removed yet. */
  static boolean isLive(StoredDocument row, long wallMillis) {
    if (row == null) {
      return false;
    }
    long expiry = row.getDocument().getExpiresWallMillis();
    return expiry == 0 || expiry > wallMillis;
  }

  static boolean hasSeparateValue(Document stored) {
    return stored.getValue().size() < stored.getValueBytes();
  }

  /**
   * Returns the first condition that does not hold. {@code field} is the request's name for the
   * writes.
   */
  public Optional<Refusal> check(
      Fleet fleet, TaskFence fence, String field, List<DocumentWrite> writes) {
    Optional<Refusal> refusal =
        fence.getTaskId().isEmpty() ? Optional.empty() : checkFence(fleet, fence);
    for (int i = 0; i < writes.size() && refusal.isEmpty(); i++) {
      if (writes.get(i).hasExpectedRevision()) {
        refusal = checkRevision(fleet, writes.get(i), field + '[' + i + ']');
      }
    }
    return refusal;
  }

  /** The fence alone identifies the attempt, so any client may present it. */
  private static Optional<Refusal> checkFence(Fleet fleet, TaskFence fence) {
    Task task = fleet.tasks().get(fence.getTaskId());
    Task owner = Objects.requireNonNullElse(task, Task.getDefaultInstance());
    return OwnerGuard.check(
            fleet,
            task,
            fence.getTaskId(),
            fence.getFence(),
            owner.getAgentId(),
            owner.getAgentEpoch())
        .map(refusal -> refusal.toBuilder().setField("task_fence").build());
  }

  private Optional<Refusal> checkRevision(Fleet fleet, DocumentWrite write, String field) {
    StoredDocument row = fleet.table(FleetTable.DOCUMENTS).get(write.getKey());
    long revision = isLive(row, progress.wallMillis()) ? row.getDocument().getRevision() : 0;
    long expected = write.getExpectedRevision();
    if (revision == expected) {
      return Optional.empty();
    }
    String message =
        String.format(
            Locale.ROOT,
            "document \"%s\" is %s, but was expected to be %s",
            shortened(write.getKey()),
            describe(revision),
            describe(expected));
    Refusal refusal =
        Refusals.of(
            ErrorReason.REVISION_MISMATCH,
            message,
            "key",
            write.getKey(),
            "revision",
            Long.toString(revision));
    return Optional.of(refusal.toBuilder().setField(field).build());
  }

  private static String describe(long revision) {
    return revision == 0 ? "absent" : "at revision " + revision;
  }

  private static String shortened(String key) {
    return key.codePointCount(0, key.length()) <= SHOWN_CODE_POINTS_MAX
        ? key
        : key.substring(0, key.offsetByCodePoints(0, SHOWN_CODE_POINTS_MAX)) + '…';
  }

  /** Applies writes that passed {@link #check}, and returns how many documents they deleted. */
  public int apply(Fleet fleet, List<DocumentWrite> writes) {
    int deleted = 0;
    for (DocumentWrite write : writes) {
      if (write.hasValue()) {
        put(fleet, write);
      } else if (write.getDelete()
          && remove(fleet, fleet.table(FleetTable.DOCUMENTS).get(write.getKey()))) {
        deleted++;
      }
    }
    if (!writes.isEmpty()) {
      expiries.refresh(fleet);
    }
    return deleted;
  }

  private void put(Fleet fleet, DocumentWrite write) {
    StoredDocument.Builder row = StoredDocument.newBuilder();
    Document.Builder document =
        Document.newBuilder()
            .setKey(write.getKey())
            .setRevision(progress.position())
            .setValueBytes(write.getValue().size())
            .setUpdatedWallMillis(progress.wallMillis());
    if (write.getTtlMillis() != 0) {
      document.setExpiresWallMillis(progress.wallMillis() + write.getTtlMillis());
      row.setOrder(progress.nextOrder());
    }
    DiskTable<StoredDocumentValue> values = fleet.table(FleetTable.DOCUMENT_VALUES);
    if (write.getValue().size() > INLINE_BYTES_MAX) {
      values.put(
          write.getKey(), StoredDocumentValue.newBuilder().setValue(write.getValue()).build());
    } else {
      values.remove(write.getKey());
      document.setValue(write.getValue());
    }
    fleet.table(FleetTable.DOCUMENTS).put(write.getKey(), row.setDocument(document).build());
  }

  /** Removes the row, which may be null, and returns whether readers could see it. */
  private boolean remove(Fleet fleet, StoredDocument row) {
    if (row != null) {
      fleet.table(FleetTable.DOCUMENTS).remove(row.getDocument().getKey());
      if (hasSeparateValue(row.getDocument())) {
        fleet.table(FleetTable.DOCUMENT_VALUES).remove(row.getDocument().getKey());
      }
    }
    return isLive(row, progress.wallMillis());
  }

  public PurgeDocumentsResponse.Builder purge(Fleet fleet, String prefix) {
    DiskTable<StoredDocument> table = fleet.table(FleetTable.DOCUMENTS);
    byte[] range = DocumentKeys.startingWith(prefix);
    int deleted = 0;
    StoredDocument next = table.first(range);
    for (int i = 0; i < Checks.ITEMS_MAX && next != null; i++) {
      deleted += remove(fleet, next) ? 1 : 0;
      next = table.first(range);
    }
    expiries.refresh(fleet);
    return PurgeDocumentsResponse.newBuilder().setDeleted(deleted).setMore(next != null);
  }

  void rebuild(Fleet fleet) {
    expiries.refresh(fleet);
  }

  boolean sweepFirst() {
    return expiries.sweepFirst(
        progress.wallMillis(),
        (fleet, row) -> {
          fleets.touch(fleet);
          remove(fleet, row);
          expiries.refresh(fleet);
        });
  }
}
