package io.caxton.state.body;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Which bodies are still wanted at one moment. For one thread at a time. */
public final class Liveness {
  /** A merge asks in the order of stream ids, so the index is read in windows of this many ids. */
  private static final long WINDOW_IDS = 1 << 14;

  private final Map<Long, Kept> tracked;
  private final StreamIndex index;
  private final Map<Long, Long> firstSeqs = new HashMap<>();
  private long window = -1;

  Liveness(Map<Long, Kept> tracked, StreamIndex index) {
    this.tracked = tracked;
    this.index = index;
  }

  /**
   * From {@code firstSeq} on all, and below it those in {@code parked}, sorted; the array is not
   * changed.
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Kept(long firstSeq, long[] parked) {
    private static final long[] NONE = {};

    static Kept from(long firstSeq) {
      return new Kept(firstSeq, NONE);
    }

    Kept trimmed(long newFirstSeq) {
      return new Kept(newFirstSeq, parked);
    }

    Kept with(long seq) {
      if (Arrays.binarySearch(parked, seq) >= 0) {
        return this;
      }
      long[] more = Arrays.copyOf(parked, parked.length + 1);
      more[parked.length] = seq;
      Arrays.sort(more);
      return new Kept(firstSeq, more);
    }
  }

  public boolean isLive(long streamId, long seq) {
    if (tracked.containsKey(streamId)) {
      return isTracked(streamId, seq);
    }
    if (window != streamId / WINDOW_IDS) {
      window = streamId / WINDOW_IDS;
      firstSeqs.clear();
      index
          .between(window * WINDOW_IDS, (window + 1) * WINDOW_IDS)
          .forEach(stream -> firstSeqs.put(stream.streamId(), stream.firstSeq()));
    }
    return seq >= firstSeqs.getOrDefault(streamId, Long.MAX_VALUE);
  }

  boolean isTracked(long streamId, long seq) {
    Kept kept = tracked.get(streamId);
    return kept != null && (seq >= kept.firstSeq() || Arrays.binarySearch(kept.parked(), seq) >= 0);
  }
}
