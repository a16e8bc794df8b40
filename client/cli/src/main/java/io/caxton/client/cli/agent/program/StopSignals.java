package io.caxton.client.cli.agent.program;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import sun.misc.Signal;

/** Receives the signals that stop the agent. A shutdown hook would not see a second Ctrl-C. */
public final class StopSignals {
  /** Wrappers such as timeout(1) deliver one signal twice: to the process and to its group. */
  private static final long DUPLICATE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final int EXIT_CODE_BASE = 128;

  /** The exit codes of a process that SIGHUP, SIGINT or SIGTERM has ended. */
  private static final Set<Integer> EXIT_CODES = Set.of(129, 130, 143);

  private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
  private long firstNanos;
  private boolean repeated;

  /** A signal that the user's shell ignores, as under nohup, stays ignored. */
  public void listen() {
    for (String name : List.of("HUP", "INT", "TERM")) {
      Signal.handle(new Signal(name), signal -> received(signal.getNumber()));
    }
  }

  private synchronized void received(int number) {
    if (exitCode.complete(EXIT_CODE_BASE + number)) {
      firstNanos = System.nanoTime();
    } else if (System.nanoTime() - firstNanos > DUPLICATE_NANOS) {
      repeated = true;
    }
  }

  /** Completes at the first signal, with the conventional exit code for that signal. */
  public CompletableFuture<Integer> exitCode() {
    return exitCode;
  }

  public synchronized boolean repeated() {
    return repeated;
  }

  /**
   * Whether a program ended because the agent is being stopped. Service managers such as systemd
   * signal every process of a service, and the program may get its signal first.
   */
  boolean explain(int programExitCode) {
    return EXIT_CODES.contains(programExitCode)
        && exitCode
            .thenApply(code -> true)
            .completeOnTimeout(false, 500, TimeUnit.MILLISECONDS)
            .join();
  }
}
