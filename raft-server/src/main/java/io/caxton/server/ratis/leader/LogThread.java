package io.caxton.server.ratis.leader;

import java.util.Arrays;
import java.util.Comparator;
import org.apache.ratis.server.RaftServer;

/**
 * The thread on which Ratis writes the log of one division. It runs as the task of an executor: an
 * Error ends that task and nobody is told, while the thread itself lives on and waits for another
 * one for ever.
 */
final class LogThread {
  private static final String WRITER = "SegmentedRaftLogWorker";

  /** Reading a thread's stack is costly: it is done after so many looks that saw no flush. */
  private static final int LOOKS_FOR_A_STACK = 10;

  private final String name;
  private long flushedBefore;
  private int stillLooks;

  /** Null until it is found at its task. */
  private Thread thread;

  LogThread(RaftServer.Division division) {
    name = division.getMemberId() + "-" + WRITER;
  }

  /** True once it had its task at an earlier look, and has it no more. */
  boolean hasDied(long flushedIndex) {
    if (thread == null) {
      thread = find();
      return false;
    }
    stillLooks = flushedIndex == flushedBefore ? stillLooks + 1 : 0;
    flushedBefore = flushedIndex;
    return stillLooks > 0 && stillLooks % LOOKS_FOR_A_STACK == 0 && !isWriting(thread);
  }

  private static boolean isWriting(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> frame.getClassName().endsWith(WRITER));
  }

  /** The newest of its name: a division of before, in this process, may have left another. */
  private Thread find() {
    ThreadGroup all = Thread.currentThread().getThreadGroup();
    while (all.getParent() != null) {
      all = all.getParent();
    }
    Thread[] threads = new Thread[2 * all.activeCount()];
    int count = all.enumerate(threads);
    return Arrays.stream(threads, 0, count)
        .filter(candidate -> candidate.getName().equals(name))
        .max(Comparator.comparingLong(Thread::threadId))
        .filter(LogThread::isWriting)
        .orElse(null);
  }
}
