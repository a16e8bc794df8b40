package io.caxton.state.pack;

import io.caxton.v1.SnapshotRun;

/**
 * An immutable file that is read where it is needed. What is not as it was written is an {@link
 * java.io.UncheckedIOException}. Any thread; readable as long as it is held, even if it is deleted.
 */
public interface PackFile {
  /** As manifests name it. */
  SnapshotRun run();

  /** The same file for one long scan, which must not evict the pages of other readers. */
  PackFile withOwnCache();

  /** Bytes of one place; nobody may change the array. */
  record Slice(byte[] array, int from) {}

  Slice read(long at, int length);

  /** The same for who keeps it. */
  byte[] copy(long at, int length);

  /** It begins at a multiple of its size. */
  int intAt(long at);

  /** It begins at a multiple of its size. */
  long longAt(long at);
}
