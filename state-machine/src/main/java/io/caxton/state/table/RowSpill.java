package io.caxton.state.table;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Keeps large rows off the heap until the next snapshot has them. It protects a replica from what
 * no work limit covers, such as a log that an earlier release wrote.
 */
public interface RowSpill {
  /** Whether rows should leave the heap while the tables have this many unsaved bytes. */
  boolean isNeeded(long unsavedBytes);

  /** Returns a reader of the bytes for any thread, or nothing if they could not be written. */
  Optional<Supplier<byte[]>> write(byte[] bytes);
}
