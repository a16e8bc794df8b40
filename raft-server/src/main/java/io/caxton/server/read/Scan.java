package io.caxton.server.read;

import com.google.protobuf.ByteString;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import java.util.stream.Stream;

/** Reads a list lazily from on-disk tables. */
@FunctionalInterface
public interface Scan<T> {
  /** The items after a key, which may come from an earlier state. */
  Stream<Keyed<T>> after(State state, ByteString key);

  /** The number of items, for the lists that report it. */
  default int total(State state) {
    return 0;
  }
}
