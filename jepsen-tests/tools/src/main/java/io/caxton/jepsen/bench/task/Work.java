package io.caxton.jepsen.bench.task;

import io.caxton.jepsen.bench.loop.Loop;
import io.caxton.jepsen.bench.loop.Meter;
import io.caxton.jepsen.bench.loop.Slot;
import io.caxton.jepsen.bench.run.Stored;
import java.util.List;

/** What a load consists of. */
public interface Work extends AutoCloseable {
  /** A call of this work. */
  Slot slot(Loop loop);

  /** The first one is what the report's acked and stored mean. */
  List<Stored> stored(Meter meter);

  @Override
  default void close() {}
}
