package io.caxton.client;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.TaskContext;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.TaskFence;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Puts and deletes that are applied together, and only if all conditions hold. Pass the batch to
 * {@link Documents#write}, or add it to a stateful agent's step.
 *
 * <p>A batch has at most 1,000 keys and 2 MiB. Conditions refer to the state before the batch, and
 * may name keys that it does not change. The last put or delete of a key wins. Not thread-safe.
 */
public final class DocumentBatch {
  private final Map<String, DocumentWrite.Builder> writes = new LinkedHashMap<>();
  private Optional<TaskFence> fence = Optional.empty();

  /** Creates or replaces a document, and removes any expiry that it had. */
  public DocumentBatch put(String key, ByteString value) {
    write(key).setValue(value).clearTtlMillis();
    return this;
  }

  public DocumentBatch put(String key, String value) {
    return put(key, ByteString.copyFromUtf8(value));
  }

  /** Creates or replaces a document that expires after 1 millisecond to 10 years. */
  public DocumentBatch put(String key, ByteString value, Duration timeToLive) {
    if (timeToLive.toMillis() < 1) {
      throw new IllegalArgumentException(
          "timeToLive is " + timeToLive + ", but must be at least 1 ms");
    }
    write(key).setValue(value).setTtlMillis(timeToLive.toMillis());
    return this;
  }

  public DocumentBatch put(String key, String value, Duration timeToLive) {
    return put(key, ByteString.copyFromUtf8(value), timeToLive);
  }

  /** Deletes a document if it exists. */
  public DocumentBatch delete(String key) {
    write(key).setDelete(true).clearTtlMillis();
    return this;
  }

  /**
   * Fails the batch with REVISION_MISMATCH unless the document has this revision; 0 means absent.
   */
  public DocumentBatch ifRevision(String key, long revision) {
    write(key).setExpectedRevision(revision);
    return this;
  }

  /** Fails the batch with REVISION_MISMATCH if the document exists. */
  public DocumentBatch ifAbsent(String key) {
    return ifRevision(key, 0);
  }

  /**
   * Fails the batch with LEASE_LOST, TASK_FINISHED or NOT_FOUND if this attempt of the task has
   * ended.
   */
  public DocumentBatch fencedBy(TaskContext task) {
    return fencedBy(task.taskId(), task.fence());
  }

  /** As {@link #fencedBy(TaskContext)}, with the task id and fencing token of a grant. */
  public DocumentBatch fencedBy(String taskId, long fencingToken) {
    fence = Optional.of(TaskFence.newBuilder().setTaskId(taskId).setFence(fencingToken).build());
    return this;
  }

  public List<DocumentWrite> writes() {
    return writes.values().stream().map(DocumentWrite.Builder::build).toList();
  }

  public Optional<TaskFence> taskFence() {
    return fence;
  }

  private DocumentWrite.Builder write(String key) {
    return writes.computeIfAbsent(
        Documents.requireUnicode(key),
        added -> DocumentWrite.newBuilder().setKey(added).setCheckOnly(true));
  }
}
