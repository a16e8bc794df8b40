package io.caxton.state.body;

import java.util.stream.Stream;

/** The streams that rows of on-disk tables own at one moment. Safe for any thread. */
@FunctionalInterface
public interface StreamIndex {
  StreamIndex EMPTY = (fromId, toId) -> Stream.empty();

  /** A live stream, with an estimate of the disk space that it needs. */
  record Entry(long streamId, long firstSeq, long bytes) {}

  /** The streams from {@code fromId} (inclusive) to {@code toId} (exclusive), in no order. */
  Stream<Entry> between(long fromId, long toId);
}
