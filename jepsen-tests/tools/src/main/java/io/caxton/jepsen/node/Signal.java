package io.caxton.jepsen.node;

import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;

/** Signals that Java itself cannot send; its own SIGTERM closes the process's streams as well. */
public enum Signal {
  TERM,
  STOP,
  CONT;

  public void send(long pid) {
    try {
      Process kill = new ProcessBuilder("sh", "-c", "kill -" + name() + " " + pid).start();
      if (kill.waitFor() != 0) {
        throw new IllegalStateException("kill -" + name() + " " + pid + " failed");
      }
    } catch (IOException e) {
      throw new IllegalStateException("cannot send " + name(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** Waits until the kernel says that the process stands still. */
  static void awaitStopped(long pid) {
    for (int i = 0; i < 30_000; i++) {
      if (state(pid) == 'T') {
        return;
      }
      LockSupport.parkNanos(1_000_000);
    }
    throw new IllegalStateException("process " + pid + " did not stop");
  }

  private static char state(long pid) {
    if (Files.notExists(Path.of("/proc/self/stat"))) {
      return Shell.run("ps", "-o", "state=", "-p", Long.toString(pid)).charAt(0);
    }
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
      // The name before it is in brackets and may hold anything.
      return stat.charAt(stat.lastIndexOf(')') + 2);
    } catch (IOException gone) {
      throw new IllegalStateException("process " + pid + " is gone", gone);
    }
  }
}
