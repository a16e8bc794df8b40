package io.caxton.client.cluster;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/** Looks whether servers could listen, before any of them is started. */
final class Ports {
  /** For a server that was just killed: its last threads hold them a moment longer. */
  private static final long PATIENCE_NANOS = 3_000_000_000L;

  private Ports() {}

  /**
   * @param advice what to do about a port that is taken
   */
  static void requireFree(List<LocalNode> starting, String advice) {
    long until = System.nanoTime() + PATIENCE_NANOS;
    for (LocalNode node : starting) {
      for (Map.Entry<Integer, String> port : new TreeMap<>(node.place().ports()).entrySet()) {
        if (!becomesFree(port.getKey(), until)) {
          throw new CommandFailure(
              ExitCode.FAILED,
              "port "
                  + port.getKey()
                  + ", for "
                  + port.getValue()
                  + ", is taken by another program; nothing was started",
              advice);
        }
      }
    }
  }

  private static boolean becomesFree(int port, long untilNanos) {
    while (!FreePorts.isFree(port)) {
      if (System.nanoTime() - untilNanos > 0) {
        return false;
      }
      LockSupport.parkNanos(20_000_000);
    }
    return true;
  }
}
