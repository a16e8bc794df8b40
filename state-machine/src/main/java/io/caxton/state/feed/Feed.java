package io.caxton.state.feed;

import com.google.protobuf.MessageLite;
import io.caxton.state.pack.RowBytes;
import io.caxton.v1.Agent;
import io.caxton.v1.Change;
import io.caxton.v1.Checkpoint;
import io.caxton.v1.Conflict;
import io.caxton.v1.Conversation;
import io.caxton.v1.Journal;
import io.caxton.v1.ParkedResult;
import io.caxton.v1.Route;
import io.caxton.v1.Saga;
import io.caxton.v1.SagaStep;
import io.caxton.v1.Schedule;
import io.caxton.v1.Task;
import io.caxton.v1.ValueChange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The newest changes of all nouns, in order. Renewals and extensions are not among them.
 *
 * <p>One writer, the apply thread; any number of readers, which never lock it. Readers see the
 * changes of a record's commands at once, after the whole record was applied. After a restore it
 * begins at the position of the snapshot.
 */
public final class Feed {
  private static final int RESOURCE_BYTES = 256;

  /** Below it a task's contents are copied faster than they are left out. */
  private static final int CONTENT_BYTES_MAX = 512;

  /** The same for one that has to be read for it. */
  private static final int PACKED_BYTES_MAX = 2_048;

  private final ChangeRing ring;
  private final int changesMax;
  private final long bytesMax;

  // The writer's own.
  private long position;

  // Every change of a position above compactedTo is in the ring, up to publishedPosition.
  private final AtomicLong compactedTo = new AtomicLong();
  private final AtomicLong publishedEnd = new AtomicLong();
  private final AtomicLong publishedPosition = new AtomicLong();
  private final AtomicLong restoredPosition = new AtomicLong();

  public Feed(int changesMax, long bytesMax) {
    this.ring = new ChangeRing(changesMax);
    this.changesMax = changesMax;
    this.bytesMax = bytesMax;
  }

  /** Begins anew at a restored position. Writer. */
  public void restart(long loadedPosition) {
    while (ring.size() > 0) {
      dropFirst();
    }
    position = loadedPosition;
    compactedTo.setRelease(loadedPosition);
    publish();
  }

  /** Drops the changes up to and including this position. Writer. */
  public void dropThrough(long last) {
    while (ring.size() > 0 && ring.positionOf(ring.first()) <= last) {
      dropFirst();
    }
  }

  /** The state went on here when it came from a backup. Writer. */
  public void restored(long at) {
    restoredPosition.setRelease(at);
  }

  /** Whether this position is of the cluster that the backup was made of. Any thread. */
  public boolean isBeforeRestore(long at) {
    return at < restoredPosition.getAcquire();
  }

  /** What follows belongs to the command of this position. Writer. */
  public void begin(long commandPosition) {
    position = commandPosition;
  }

  /** The resource was put. Writer. */
  public void add(String fleet, MessageLite resource) {
    add(fleet, false, resource);
  }

  /** The resource was removed; it was as given. Writer. */
  public void addRemoved(String fleet, MessageLite resource) {
    add(fleet, true, resource);
  }

  /** As {@link #add}, of a task that is packed. Writer. */
  public void add(String fleet, RowBytes task) {
    add(fleet, false, task);
  }

  /** As {@link #addRemoved}, of a task that was packed. Writer. */
  public void addRemoved(String fleet, RowBytes task) {
    add(fleet, true, task);
  }

  private void add(String fleet, boolean removed, RowBytes task) {
    if (task.length() > PACKED_BYTES_MAX) {
      add(fleet, removed, task.parse(Task.parser()));
    } else {
      makeRoom();
      ring.add(position, fleet, removed, task);
    }
  }

  private void add(String fleet, boolean removed, MessageLite resource) {
    makeRoom();
    if (resource instanceof Task task) {
      boolean large =
          task.getParkedCount() > 0
              || task.getPayload().size() + task.getResult().size() > CONTENT_BYTES_MAX;
      ring.add(position, fleet, removed, large ? strip(task) : task);
    } else {
      ring.add(position, fleet, removed, resource, bytesOf(resource));
    }
  }

  private void makeRoom() {
    while (ring.size() >= changesMax || (ring.bytes() > bytesMax && ring.size() > 0)) {
      dropFirst();
    }
  }

  private void dropFirst() {
    // Before the change goes: who finds it gone must find this raised.
    compactedTo.setRelease(ring.positionOf(ring.first()));
    ring.dropFirst();
  }

  private static int bytesOf(MessageLite resource) {
    return switch (resource) {
      // Rows of one conversation share the names of their participants.
      case Conversation conversation ->
          RESOURCE_BYTES * 2 + 8 * conversation.getParticipantsCount();
      case Schedule schedule -> RESOURCE_BYTES * 4 + schedule.getTask().getPayload().size();
      case Saga saga -> RESOURCE_BYTES * 4 + saga.getSerializedSize();
      case ValueChange value ->
          RESOURCE_BYTES * (4 + value.getEntriesCount()) + value.getSerializedSize();
      case Conflict conflict -> RESOURCE_BYTES * 4 + conflict.getSerializedSize();
      default -> RESOURCE_BYTES * 4;
    };
  }

  /** Shows readers all commands up to the current one. Writer. */
  public void publish() {
    publishedEnd.setRelease(ring.end());
    publishedPosition.setRelease(position);
  }

  /** All changes up to here can be read. Any thread. */
  public long publishedPosition() {
    return publishedPosition.getAcquire();
  }

  /**
   * The changes above {@code fromPosition}. Stops at about {@code changesMax} of them, but never
   * within a command. Any thread.
   */
  public FeedRead read(long fromPosition, int changesMax) {
    // In this order: the end may be of a later moment than the position, never of an earlier one.
    long upTo = publishedPosition.getAcquire();
    long end = publishedEnd.getAcquire();
    long first = ring.first();
    if (fromPosition < compactedTo.getAcquire()) {
      return compacted();
    }
    List<FeedChange> changes = new ArrayList<>();
    for (long serial = lowestAbove(fromPosition, first, end); serial < end; serial++) {
      FeedChange change = ring.get(serial);
      if (change == null) {
        return compacted();
      }
      if (change.position() > upTo) {
        break;
      }
      if (change.position() <= fromPosition) {
        continue;
      }
      int size = changes.size();
      if (size >= changesMax && changes.get(size - 1).position() != change.position()) {
        upTo = changes.get(size - 1).position();
        break;
      }
      changes.add(change);
    }
    // Dropped while we read: what was skipped by the search may have been above fromPosition.
    return fromPosition < compactedTo.getAcquire()
        ? compacted()
        : new FeedRead.Batch(changes, Math.max(upTo, fromPosition));
  }

  private FeedRead compacted() {
    return new FeedRead.Compacted(compactedTo.getAcquire() + 1);
  }

  private long lowestAbove(long fromPosition, long first, long end) {
    long low = first;
    long high = end;
    while (low < high) {
      long middle = (low + high) >>> 1;
      // One that was dropped or overwritten meanwhile was low; the caller finds out.
      if (ring.positionOf(middle) <= fromPosition) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** As watches send it: tasks without payload and result. */
  public static Change toChange(FeedChange kept) {
    Change.Builder change =
        Change.newBuilder()
            .setPosition(kept.position())
            .setKind(kept.removed() ? Change.Kind.KIND_REMOVED : Change.Kind.KIND_PUT);
    MessageLite resource = kept.resource();
    return switch (resource) {
      case Agent agent -> change.setAgent(agent).build();
      case Route route -> change.setRoute(route).build();
      case Journal journal -> change.setJournal(journal).build();
      case Checkpoint checkpoint -> change.setCheckpoint(checkpoint).build();
      case Task task -> change.setTask(strip(task)).build();
      case Conversation conversation -> change.setConversation(conversation).build();
      case Schedule schedule -> change.setSchedule(strip(schedule)).build();
      case Saga saga -> change.setSaga(strip(saga)).build();
      case ValueChange value -> change.setValue(value).build();
      case Conflict conflict -> change.setConflict(conflict).build();
      default -> throw new IllegalStateException("not a noun of the feed: " + resource.getClass());
    };
  }

  /** The schedule without its task's payload. */
  public static Schedule strip(Schedule schedule) {
    return schedule.getTask().getPayload().isEmpty()
        ? schedule
        : schedule.toBuilder().setTask(schedule.getTask().toBuilder().clearPayload()).build();
  }

  /** The task without payload and results, and the compensation it may need without its payload. */
  public static Task strip(Task task) {
    if (task.getPayload().isEmpty()
        && task.getResult().isEmpty()
        && task.getParkedCount() == 0
        && !task.hasCompensation()) {
      return task;
    }
    Task.Builder stripped = task.toBuilder().clearPayload().clearResult();
    stripped.getParkedBuilderList().forEach(ParkedResult.Builder::clearResult);
    if (task.hasCompensation()) {
      stripped.getCompensationBuilder().clearPayload();
    }
    return stripped.build();
  }

  /** The saga without payloads. */
  public static Saga strip(Saga saga) {
    Saga.Builder stripped = saga.toBuilder();
    for (SagaStep.Builder step : stripped.getStepsBuilderList()) {
      step.getTaskBuilder().clearPayload();
      if (step.hasCompensation()) {
        step.getCompensationBuilder().clearPayload();
      }
    }
    return stripped.build();
  }
}
