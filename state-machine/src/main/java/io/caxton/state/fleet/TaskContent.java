package io.caxton.state.fleet;

import com.google.protobuf.ByteString;
import io.caxton.state.table.DiskTable;
import io.caxton.v1.StoredDocumentValue;
import io.caxton.v1.Task;
import io.caxton.v1.TaskOrBuilder;
import java.util.List;

/**
 * The fields of a task that can be large. From feature level 12, a large value is a row of {@link
 * FleetTable#PAYLOADS} and its field is empty, so that changing a task neither reads nor rewrites
 * it.
 */
public enum TaskContent {
  PAYLOAD(" p"),
  RESULT(" r"),
  COMPENSATION(" c");

  /** It affects the replicated state. */
  public static final int INLINE_BYTES_MAX = 4 << 10;

  public static final List<TaskContent> ALL = List.of(values());

  private final String suffix;

  TaskContent(String suffix) {
    this.suffix = suffix;
  }

  /** The task as its users see it. */
  public static Task whole(FleetView fleet, Task stored) {
    return PAYLOAD.attach(fleet, withoutPayload(fleet, stored));
  }

  /** The same, except that a large payload is not read. */
  public static Task withoutPayload(FleetView fleet, Task stored) {
    return COMPENSATION.attach(fleet, RESULT.attach(fleet, stored));
  }

  public static Task withoutPayload(Fleet fleet, Task stored) {
    return COMPENSATION.attach(fleet, RESULT.attach(fleet, stored));
  }

  private Task attach(FleetView fleet, Task task) {
    return attach(fleet.table(FleetTable.PAYLOADS).get(task.getId() + suffix), task);
  }

  public Task attach(Fleet fleet, Task task) {
    return table(fleet).isEmpty() ? task : attach(table(fleet).get(task.getId() + suffix), task);
  }

  private Task attach(StoredDocumentValue row, Task task) {
    return row == null ? task : with(task, row.getValue());
  }

  /** Moves a large value to its own row, and returns the task without it. */
  public Task detach(Fleet fleet, Task task) {
    if (inline(task).size() <= INLINE_BYTES_MAX) {
      return task;
    }
    table(fleet)
        .put(
            task.getId() + suffix, StoredDocumentValue.newBuilder().setValue(inline(task)).build());
    return with(task, ByteString.EMPTY);
  }

  public void delete(Fleet fleet, String taskId) {
    if (!table(fleet).isEmpty()) {
      table(fleet).remove(taskId + suffix);
    }
  }

  /** The stored size of the value, which is not read for this. */
  public int bytes(Fleet fleet, TaskOrBuilder task) {
    return inline(task).size()
        + (table(fleet).isEmpty() ? 0 : table(fleet).rowBytes(task.getId() + suffix));
  }

  /** The size of the value's own row, or 0 if it has none. */
  public int separateBytes(FleetRows fleet, String taskId) {
    StoredDocumentValue row = fleet.row(FleetTable.PAYLOADS, taskId + suffix);
    return row == null ? 0 : row.getSerializedSize();
  }

  private ByteString inline(TaskOrBuilder task) {
    return switch (this) {
      case PAYLOAD -> task.getPayload();
      case RESULT -> task.getResult();
      case COMPENSATION -> task.getCompensation().getPayload();
    };
  }

  private Task with(Task task, ByteString value) {
    Task.Builder changed = task.toBuilder();
    switch (this) {
      case PAYLOAD -> changed.setPayload(value);
      case RESULT -> changed.setResult(value);
      case COMPENSATION -> changed.getCompensationBuilder().setPayload(value);
    }
    return changed.build();
  }

  private static DiskTable<StoredDocumentValue> table(Fleet fleet) {
    return fleet.table(FleetTable.PAYLOADS);
  }
}
