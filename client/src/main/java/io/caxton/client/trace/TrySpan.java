package io.caxton.client.trace;

import java.util.Optional;

/** The span of one try. It is current on the thread that started it until that thread closes it. */
public interface TrySpan extends AutoCloseable {
  TrySpan NONE = new TrySpan() {};

  /** For nested operations on other threads. */
  default Optional<TraceParent> asParent() {
    return Optional.empty();
  }

  default void failed(Throwable error) {}

  default void interrupted() {}

  @Override
  default void close() {}
}
