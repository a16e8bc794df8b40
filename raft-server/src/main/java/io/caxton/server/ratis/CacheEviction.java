package io.caxton.server.ratis;

import java.lang.reflect.Field;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;

/**
 * Stops the thread that evicts Raft log segments from memory. Ratis joins that thread while it
 * holds the log's write lock, which deadlocks if the thread is waiting for the same lock.
 */
final class CacheEviction {
  private CacheEviction() {}

  static void stop(RaftLog log) {
    try {
      Field field = SegmentedRaftLog.class.getDeclaredField("cacheEviction");
      field.setAccessible(true);
      ((AwaitToRun) field.get(log)).close();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis lacks SegmentedRaftLog.cacheEviction", e);
    }
  }
}
