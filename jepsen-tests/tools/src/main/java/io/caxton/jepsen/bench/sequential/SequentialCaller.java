package io.caxton.jepsen.bench.sequential;

import java.io.IOException;

/** Makes one blocking call at a time. */
public interface SequentialCaller extends AutoCloseable {
  /** Makes a call and verifies its result. No two calls of a benchmark have the same number. */
  void call(long number) throws Exception;

  @Override
  default void close() throws IOException {}
}
