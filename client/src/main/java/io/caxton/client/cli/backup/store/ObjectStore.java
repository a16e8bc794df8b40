package io.caxton.client.cli.backup.store;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;

/** Named bytes in a folder or a bucket. What is put is there whole and durable, or not at all. */
interface ObjectStore extends AutoCloseable {
  /** What a store has under one name. */
  record Entry(long lengthBytes, Instant written) {}

  void put(String name, byte[] content) throws IOException;

  /** Empty if it is not there. */
  Optional<byte[]> get(String name) throws IOException;

  /** All that it has, by name. */
  SortedMap<String, Entry> list() throws IOException;

  /** No error if it is not there. */
  void delete(String name) throws IOException;

  @Override
  default void close() {}
}
