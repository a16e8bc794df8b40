package io.caxton.client.cli.agent.program;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.TaskHandler;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** Runs a program for each task, and returns only when the task's processes are gone. */
public final class ProgramHandler implements TaskHandler {
  /** How long a filter in the background, such as tee, may write after the program has exited. */
  private static final Duration FLUSH_TIME = Duration.ofMillis(500);

  /** How long output may take to arrive after that. Only a daemon keeps the pipes open so long. */
  private static final Duration READ_TIME = Duration.ofSeconds(2);

  private final List<String> command;
  private final String fleet;
  private final Duration killAfter;
  private final OrphanGuard guard;
  private final StopSignals signals;
  private final PrintWriter log;

  // Guarded by this.
  private final Set<Thread> handlers = new HashSet<>();
  private boolean stopping;

  public ProgramHandler(
      List<String> command,
      String fleet,
      Duration killAfter,
      OrphanGuard guard,
      StopSignals signals,
      PrintWriter log) {
    this.command = List.copyOf(command);
    this.fleet = fleet;
    this.killAfter = killAfter;
    this.guard = guard;
    this.signals = signals;
    this.log = log;
    if (!ProgramLauncher.createsSessions()) {
      log.println(
          "warning: neither setsid nor perl is installed, so Ctrl-C also reaches running programs,"
              + " and their background processes may survive");
    }
    if (!ProcessTable.isUsable()) {
      log.println(
          "warning: /proc belongs to another PID namespace, so the child processes of a task cannot"
              + " be stopped; mount /proc for this namespace");
    }
  }

  @Override
  public ByteString handle(TaskContext task) throws Exception {
    String marker = UUID.randomUUID().toString();
    enter();
    try {
      // Before the start, because the agent may die before it learns the process id.
      guard.add(marker);
      return run(task, marker);
    } catch (InterruptedException stopped) {
      // If the agent stopped the task, for example at a timeout, it records its own cause instead.
      throw released();
    } catch (IOException | UncheckedIOException notStarted) {
      throw signals.exitCode().isDone() ? released() : notStarted;
    } finally {
      guard.remove(marker);
      leave();
    }
  }

  private ByteString run(TaskContext task, String marker) throws Exception {
    try (ProgramPipes pipes =
        new ProgramPipes(ProgramLauncher.program(command, fleet, task, marker), task.payload())) {
      int exitCode = supervise(task, pipes, marker);
      pipes.awaitEnd(READ_TIME);
      if (signals.explain(exitCode) || signals.explain(pipes.relayExitCode())) {
        throw released();
      }
      ByteString result = pipes.result();
      if (exitCode != 0) {
        throw pipes.errors().failure(exitCode);
      }
      if (pipes.errors().requestsDelay()) {
        log.println(
            task.taskId() + ": the requested delay has no effect, because the exit code is 0");
      }
      return result;
    }
  }

  private int supervise(TaskContext task, ProgramPipes pipes, String marker)
      throws IOException, InterruptedException {
    long pid = pipes.program().pid();
    boolean succeeded = false;
    try {
      guard.add(Long.toString(pid));
      int exitCode = pipes.program().waitFor();
      succeeded = exitCode == 0;
      pipes.awaitEnd(FLUSH_TIME);
      return exitCode;
    } finally {
      // As in a shell, a successful program may leave a daemon behind in a session of its own.
      ProcessTree tree = new ProcessTree(Set.of(pid), succeeded ? Set.of() : Set.of(marker));
      if (pipes.program().isAlive()) {
        stop(task, tree, killAfter);
      } else if (!tree.members().isEmpty()) {
        log.println(task.taskId() + ": stopping the background processes that its program left");
        stop(task, tree, FLUSH_TIME);
      }
      guard.remove(Long.toString(pid));
    }
  }

  private void stop(TaskContext task, ProcessTree tree, Duration grace) {
    List<Long> survivors = tree.stop(grace);
    if (!survivors.isEmpty()) {
      log.println(task.taskId() + ": SIGKILL did not stop the processes " + survivors);
    }
  }

  private static RetryAfter released() {
    return RetryAfter.release(Duration.ZERO, "the agent is stopping");
  }

  private synchronized void enter() {
    if (stopping) {
      throw released();
    }
    handlers.add(Thread.currentThread());
  }

  private synchronized void leave() {
    handlers.remove(Thread.currentThread());
    notifyAll();
  }

  /**
   * Stops all programs and waits until they are gone. Their tasks are released without a charge.
   */
  public synchronized void stopAll() throws InterruptedException {
    stopping = true;
    handlers.forEach(Thread::interrupt);
    while (!handlers.isEmpty()) {
      wait();
    }
  }
}
