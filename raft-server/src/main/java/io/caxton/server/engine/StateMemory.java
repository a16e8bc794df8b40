package io.caxton.server.engine;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the heaps have room for more state. Each node holds all of it and loads it again at its
 * next start, so what one takes must fit the smallest heap of the cluster: the leader refuses new
 * work before that. Counted from the rows, not read from the heap, which is mostly full of garbage.
 * One thread looks, any asks.
 */
public final class StateMemory {
  private static final Logger LOG = LoggerFactory.getLogger(StateMemory.class);

  /** The feed (64 MB), the log's cache, buffers, and what is under way; whatever the heap. */
  private static final long OTHERS_BYTES = 96L << 20;

  /** A collector that finds less than the rest free does little else than collect. */
  private static final double HEAP_SHARE = 0.9;

  /** Of the room so much is left to bodies, claims, and what must go on when new work may not. */
  private static final int RESERVE_PART = 8;

  /** In a heap too small for all that, the state has one part of these. */
  private static final int SMALL_HEAP_PART = 8;

  private static final int YOUNG_PART = 6;

  /** Of the bound, for workers and settings, however far new work has overshot it. */
  private static final int HELP_PART = 64;

  /** What such a command takes beside its own bytes. */
  private static final int HELP_ROW_BYTES = 1_024;

  private final long roomBytes;
  private final LongSupplier stateBytes;
  private final BodyMemory bodies;
  private final Map<String, Long> othersMax = new ConcurrentHashMap<>();
  // Since the state got overfull: its size then, and what helping commands may have brought.
  private final AtomicLong overshotBytes = new AtomicLong();
  private final AtomicLong helpBytes = new AtomicLong();
  private volatile long bytes;

  /**
   * @param oldBytes what the heap has for objects that stay
   * @param stateBytes of the state as it is now
   * @param bodies they have what the state leaves
   */
  public StateMemory(long oldBytes, LongSupplier stateBytes, BodyMemory bodies) {
    this.roomBytes =
        Math.max((long) (oldBytes * HEAP_SHARE) - OTHERS_BYTES, oldBytes / SMALL_HEAP_PART);
    this.stateBytes = stateBytes;
    this.bodies = bodies;
  }

  /** Of this process's heap, without the part for young objects. */
  public static long oldBytesOfHeap() {
    long poolBytes =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .map(MemoryPoolMXBean::getUsage)
            .mapToLong(usage -> usage.getMax())
            .max()
            .orElse(-1);
    // G1 names the whole heap for its old objects.
    long heapBytes = Runtime.getRuntime().maxMemory();
    return poolBytes < heapBytes ? poolBytes : heapBytes - heapBytes / YOUNG_PART;
  }

  /** Looks again; call it every 20 ms or so. */
  public void look() {
    boolean wasFull = isFull();
    bytes = stateBytes.getAsLong();
    bodies.leave(Math.max(roomBytes - bytes, roomBytes / (2 * RESERVE_PART)));
    if (!isFull()) {
      overshotBytes.set(0);
      helpBytes.set(0);
    }
    if (isFull() && !wasFull) {
      LOG.warn("memory is too low to accept new work: {}", describe());
    } else if (wasFull && !isFull()) {
      LOG.info(
          "there is enough memory for new work again: the state uses about {} MB", bytes >> 20);
    }
  }

  public long bytes() {
    return bytes;
  }

  /** Above it this node has no room for new work. */
  public long bytesMax() {
    return roomBytes - roomBytes / RESERVE_PART;
  }

  /** Another node said its {@link #bytesMax}; 0 if it is too old to know. */
  public void heard(String nodeId, long itsBytesMax) {
    if (itsBytesMax > 0) {
      othersMax.put(nodeId, itsBytesMax);
    }
  }

  /** Forgets the heaps of nodes that are no members any more. */
  public void keep(Collection<String> members) {
    othersMax.keySet().retainAll(members);
  }

  /** There is no room for new work. */
  public boolean isFull() {
    return bytes > smallestMax();
  }

  /**
   * Whether there is room for one of the little things that help to get rid of the old: a worker, a
   * setting. They have half the reserve, and a little more of their own: new work that was under
   * way when the bound was reached may have taken all of it.
   */
  public boolean admitsHelp(int commandBytes) {
    long max = smallestMax();
    if (bytes <= max + max / (2 * RESERVE_PART)) {
      return true;
    }
    overshotBytes.compareAndSet(0, bytes);
    // Growth alone may still be that of new work; commands alone may bring nothing.
    return bytes - overshotBytes.get() < max / HELP_PART
        || helpBytes.getAndAdd((long) commandBytes + HELP_ROW_BYTES) < max / HELP_PART;
  }

  private long smallestMax() {
    long least = bytesMax();
    for (long max : othersMax.values()) {
      least = Math.min(least, max);
    }
    return least;
  }

  public String describe() {
    return "the replicated state uses about "
        + (bytes >> 20)
        + " MB of memory, and the smallest heap in the cluster limits it to "
        + (smallestMax() >> 20)
        + " MB. Let agents finish running tasks, delete data that you no longer need, or restart"
        + " the nodes with larger heaps (CAXTON_SERVER_HEAP)";
  }
}
