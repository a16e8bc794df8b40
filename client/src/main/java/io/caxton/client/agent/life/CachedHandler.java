package io.caxton.client.agent.life;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.TaskHandler;
import java.util.OptionalInt;

/**
 * A handler that stays in memory while its run is suspended, for up to this many runs and bytes of
 * history.
 */
public record CachedHandler(TaskHandler handler, int cachedRuns, long cachedBytes)
    implements TaskHandler {
  public static final int CACHED_RUNS_DEFAULT = 1_000;
  public static final long CACHED_BYTES_DEFAULT = 256L << 20;

  @Override
  public ByteString handle(TaskContext task) throws Exception {
    ((RunningTask) task).cacheSize = OptionalInt.of(cachedRuns);
    ((RunningTask) task).cacheBytes = cachedBytes;
    return handler.handle(task);
  }
}
