package io.caxton.state.queue;

import com.google.protobuf.CodedOutputStream;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.replica.Progress;
import io.caxton.v1.NewTask;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.io.IOException;
import java.util.Arrays;

/**
 * A new task that has no more than an id, a queue, a payload and a priority, as the bytes of its
 * row. They are those that {@link TaskMaker}'s message writes, which looks at each of its many
 * fields three times for it. Replicas compare rows: the two must never differ.
 */
public final class BareTask {
  /** For all tags, lengths and numbers. */
  private static final int OVERHEAD_BYTES_MAX = 96;

  private static final int CHARACTER_BYTES_MAX = 3;

  private final String id;
  private final int priority;
  private final long order;
  private final byte[] row;

  /**
   * Takes the next order.
   *
   * @param hash of the content, or 0
   * @param index its place in the call
   */
  public BareTask(Progress now, String queue, NewTask task, String id, long hash, int index) {
    this.id = id;
    priority = task.getPriority();
    order = now.nextOrder();
    int textBytesMax = CHARACTER_BYTES_MAX * (id.length() + queue.length());
    byte[] room = new byte[textBytesMax + task.getPayload().size() + OVERHEAD_BYTES_MAX];
    CodedOutputStream out = CodedOutputStream.newInstance(room);
    try {
      out.writeString(Task.ID_FIELD_NUMBER, id);
      out.writeString(Task.QUEUE_FIELD_NUMBER, queue);
      out.writeEnum(Task.STATE_FIELD_NUMBER, TaskState.TASK_STATE_PENDING_VALUE);
      if (!task.getPayload().isEmpty()) {
        out.writeBytes(Task.PAYLOAD_FIELD_NUMBER, task.getPayload());
      }
      write(out, Task.PRIORITY_FIELD_NUMBER, Integer.toUnsignedLong(priority));
      write(out, Task.SUBMITTED_POSITION_FIELD_NUMBER, now.position());
      write(out, Task.REVISION_FIELD_NUMBER, now.position());
      write(out, Task.SUBMITTED_WALL_MILLIS_FIELD_NUMBER, now.wallMillis());
      write(out, Task.ORDER_FIELD_NUMBER, order);
      if (hash != 0) {
        out.writeFixed64(Task.CONTENT_HASH_FIELD_NUMBER, hash);
      }
      write(out, Task.SUBMITTED_INDEX_FIELD_NUMBER, index);
    } catch (IOException e) {
      throw new IllegalStateException("task " + id + " is larger than its room", e);
    }
    row = Arrays.copyOf(room, out.getTotalBytesWritten());
  }

  /** Told by its size, so that a field which comes later is never overlooked. */
  public static boolean is(NewTask task) {
    if (task.getPayload().size() > TaskContent.INLINE_BYTES_MAX) {
      return false;
    }
    int bytes = 0;
    if (!task.getId().isEmpty()) {
      bytes += CodedOutputStream.computeStringSize(NewTask.ID_FIELD_NUMBER, task.getId());
    }
    if (!task.getQueue().isEmpty()) {
      bytes += CodedOutputStream.computeStringSize(NewTask.QUEUE_FIELD_NUMBER, task.getQueue());
    }
    if (!task.getPayload().isEmpty()) {
      bytes += CodedOutputStream.computeBytesSize(NewTask.PAYLOAD_FIELD_NUMBER, task.getPayload());
    }
    if (task.getPriority() != 0) {
      bytes +=
          CodedOutputStream.computeUInt32Size(NewTask.PRIORITY_FIELD_NUMBER, task.getPriority());
    }
    return bytes == task.getSerializedSize();
  }

  private static void write(CodedOutputStream out, int field, long value) throws IOException {
    if (value != 0) {
      out.writeUInt64(field, value);
    }
  }

  String id() {
    return id;
  }

  int priority() {
    return priority;
  }

  long order() {
    return order;
  }

  byte[] row() {
    return row;
  }
}
