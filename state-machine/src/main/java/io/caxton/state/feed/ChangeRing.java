package io.caxton.state.feed;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.caxton.state.pack.RowBytes;
import io.caxton.v1.Task;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Changes by their serial numbers. Tasks lie as bytes in arrays that are written again and again:
 * as objects they would live just long enough for every collection to copy them.
 *
 * <p>One writer. Readers take no lock: they copy, and then look whether the change is still there.
 * The writer drops a change before it writes over anything of it.
 */
final class ChangeRing {
  private static final int SLAB_BYTES = 64 << 10;
  private static final int IN_SLAB_BYTES_MAX = SLAB_BYTES / 8;
  private static final int SPARE_SLABS_MAX = 16;
  private static final int SHARED_MAX = 4_096;
  private static final int SHARED_BYTES_MAX = 1_024;

  private final int mask;
  private final long[] positions;
  private final String[] fleets;
  private final boolean[] removals;
  // A message, or the array in which a task lies.
  private final Object[] resources;
  private final int[] offsets;
  private final int[] sizes;
  // What was read last: watches that keep up read a task's bytes once for all.
  private final AtomicReferenceArray<FeedChange> shared = new AtomicReferenceArray<>(SHARED_MAX);
  private final AtomicLong first = new AtomicLong();

  // The writer's own.
  private final Deque<byte[]> spare = new ArrayDeque<>();
  private byte[] slab = {};
  private byte[] oldestSlab = slab;
  private int used;
  private long end;
  private long bytes;

  ChangeRing(int changesMax) {
    int length = Integer.highestOneBit(Math.max(2, changesMax) * 2 - 1);
    mask = length - 1;
    positions = new long[length];
    fleets = new String[length];
    removals = new boolean[length];
    resources = new Object[length];
    offsets = new int[length];
    sizes = new int[length];
  }

  /** The serial of the oldest change. Any thread. */
  long first() {
    return first.getAcquire();
  }

  /** The serial of the next change. */
  long end() {
    return end;
  }

  long size() {
    return end - first.getPlain();
  }

  /** About what the changes hold on to. */
  long bytes() {
    return bytes;
  }

  void add(long position, String fleet, boolean removed, Task task) {
    int size = task.getSerializedSize();
    byte[] into = room(size);
    int offset = size > IN_SLAB_BYTES_MAX ? 0 : used - size;
    try {
      task.writeTo(CodedOutputStream.newInstance(into, offset, size));
    } catch (IOException e) {
      throw new IllegalStateException("task " + task.getId() + " is larger than it said", e);
    }
    put(position, fleet, removed, into, offset, size);
  }

  void add(long position, String fleet, boolean removed, RowBytes task) {
    int size = task.length();
    byte[] into = room(size);
    int offset = size > IN_SLAB_BYTES_MAX ? 0 : used - size;
    System.arraycopy(task.array(), task.from(), into, offset, size);
    put(position, fleet, removed, into, offset, size);
  }

  void add(long position, String fleet, boolean removed, MessageLite resource, int heldBytes) {
    put(position, fleet, removed, resource, 0, heldBytes);
  }

  /** The current slab with so many more bytes used, or for much an array of its own. */
  private byte[] room(int size) {
    if (size > IN_SLAB_BYTES_MAX) {
      // A slab is told by its length.
      return new byte[size == SLAB_BYTES ? size + 1 : size];
    }
    if (used + size > slab.length) {
      slab = spare.isEmpty() ? new byte[SLAB_BYTES] : spare.removeFirst();
      used = 0;
    }
    used += size;
    return slab;
  }

  private void put(
      long position, String fleet, boolean removed, Object resource, int offset, int size) {
    int slot = (int) end++ & mask;
    positions[slot] = position;
    fleets[slot] = fleet;
    removals[slot] = removed;
    resources[slot] = resource;
    offsets[slot] = offset;
    sizes[slot] = size;
    bytes += size;
  }

  @SuppressWarnings("ReferenceEquality") // The very array, not an equal one.
  void dropFirst() {
    long serial = first.getPlain();
    first.setRelease(serial + 1);
    VarHandle.storeStoreFence();
    int slot = (int) serial & mask;
    // Slabs are filled one after the other: the one before this has no change any more.
    if (resources[slot] instanceof byte[] in && in.length == SLAB_BYTES && in != oldestSlab) {
      if (oldestSlab.length == SLAB_BYTES && spare.size() < SPARE_SLABS_MAX) {
        spare.addLast(oldestSlab);
      }
      oldestSlab = in;
    }
    bytes -= sizes[slot];
    resources[slot] = null;
  }

  /** Of a change that was added; -1 if it was dropped. Any thread. */
  long positionOf(long serial) {
    long position = positions[(int) serial & mask];
    return isDropped(serial) ? -1 : position;
  }

  /** A change that was added; null if it was dropped. Any thread. */
  FeedChange get(long serial) {
    int place = (int) serial & SHARED_MAX - 1;
    FeedChange known = shared.getAcquire(place);
    if (known != null && known.serial() == serial) {
      return known;
    }
    int slot = (int) serial & mask;
    Object resource = resources[slot];
    int offset = offsets[slot];
    int size = sizes[slot];
    if (isDropped(serial)) {
      return null;
    }
    boolean isTask = resource instanceof byte[];
    Object kept = isTask ? Arrays.copyOfRange((byte[]) resource, offset, offset + size) : resource;
    FeedChange change = new FeedChange(serial, positions[slot], fleets[slot], removals[slot], kept);
    if (isDropped(serial)) {
      return null;
    }
    // Nothing large is held on to beyond the feed's bound.
    if (isTask && size <= SHARED_BYTES_MAX) {
      shared.setRelease(place, change);
    }
    return change;
  }

  /** False only if all that was read of it before is whole. */
  private boolean isDropped(long serial) {
    VarHandle.acquireFence();
    return serial < first.getAcquire();
  }
}
