package io.caxton.state.feed;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.caxton.v1.Task;
import java.util.Locale;

/** One kept change. Any thread. */
public final class FeedChange {
  private final long serial;
  private final long position;
  private final String fleet;
  private final boolean removed;
  // The message, or the bytes of a task until somebody asks.
  private volatile Object kept;

  FeedChange(long serial, long position, String fleet, boolean removed, Object kept) {
    this.serial = serial;
    this.position = position;
    this.fleet = fleet;
    this.removed = removed;
    this.kept = kept;
  }

  /** Counts all changes of this process; its place in the ring follows from it. */
  long serial() {
    return serial;
  }

  /** Of the command that made it. */
  public long position() {
    return position;
  }

  public String fleet() {
    return fleet;
  }

  /** True if {@link #resource} is what was there before. */
  public boolean removed() {
    return removed;
  }

  /** Whether the resource is a task, which costs more to look at. */
  public boolean isTask() {
    Object now = kept;
    return now instanceof byte[] || now instanceof Task;
  }

  /** An Agent, Route, Task, Saga and so on as it is stored; a task may lack payload and result. */
  public MessageLite resource() {
    Object now = kept;
    if (!(now instanceof byte[] bytes)) {
      return (MessageLite) now;
    }
    try {
      Task task = Task.parseFrom(bytes);
      kept = task;
      return task;
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the change at " + position + " cannot be read", e);
    }
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT, "%d: %s %s %s", position, removed ? "removed" : "put", fleet, resource());
  }
}
