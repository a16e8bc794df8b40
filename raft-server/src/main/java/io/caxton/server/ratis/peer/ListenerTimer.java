package io.caxton.server.ratis.peer;

import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;

/**
 * When an entry makes a listener a voter, Ratis waits under the division's lock for the thread of
 * its election time-out to end. That thread takes the same lock each time it wakes, so the node may
 * hang for ever. A listener has no use for the thread, and a voter gets a new one.
 */
final class ListenerTimer {
  private ListenerTimer() {}

  /** Before these entries are appended, without the division's lock. */
  static void endBefore(List<LogEntryProto> entries, RaftServer.Division division)
      throws InterruptedIOException {
    if (!division.getInfo().isListener()
        || entries.stream().noneMatch(LogEntryProto::hasConfigurationEntry)) {
      return;
    }
    List<Thread> timers = timers(division);
    // Asked again: what was found is no voter's.
    if (division.getInfo().isListener()) {
      try {
        for (Thread timer : timers) {
          timer.interrupt();
          timer.join();
        }
      } catch (InterruptedException closing) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("this node is shutting down");
      }
    }
  }

  private static List<Thread> timers(RaftServer.Division division) {
    String name = division.getMemberId() + "-FollowerState";
    Thread[] threads = new Thread[2 * division.getThreadGroup().activeCount()];
    return Arrays.stream(threads, 0, division.getThreadGroup().enumerate(threads))
        .filter(thread -> thread.getName().equals(name))
        .toList();
  }
}
