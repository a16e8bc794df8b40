package io.caxton.jepsen.workload.workflows;

import io.caxton.client.cluster.JavaProgram;
import io.caxton.jepsen.history.Operation;
import io.caxton.jepsen.workload.Caller;
import io.caxton.jepsen.workload.Context;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Starts and kills worker processes, and copies their observations into the history. For one
 * thread.
 */
final class HostPool {
  private static final int SIZE = 2;
  private static final int STEPS_BEFORE_KILL_MAX = 6;
  private static final int KILL_DELAY_MILLIS_MAX = 60;
  private static final int EXIT_BY_SIGKILL = 128 + 9;

  private final Context context;
  private final Random random;
  private final List<Host> hosts = new ArrayList<>();
  private final SynchronousQueue<Host> victims = new SynchronousQueue<>();

  HostPool(Context context) {
    this.context = context;
    random = context.random("hosts");
    while (hosts.size() < SIZE) {
      hosts.add(new Host());
    }
  }

  /**
   * Kills and replaces a worker that is running a handler. Returns false if none was within the
   * timeout.
   */
  boolean killBusy(Duration timeout) throws InterruptedException {
    Host victim = victims.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
    if (victim == null) {
      return false;
    }
    Thread.sleep(random.nextInt(KILL_DELAY_MILLIS_MAX));
    victim.kill();
    hosts.set(hosts.indexOf(victim), new Host());
    return true;
  }

  /** Returns when all observations are in the history. */
  void stop() {
    hosts.forEach(Host::kill);
  }

  private final class Host {
    private final Process process;
    private final CompletableFuture<Void> reader;

    /**
     * Each worker records a few steps before it is killed, so that runs advance at any rate of
     * kills.
     */
    private int stepsBeforeKill = 1 + random.nextInt(STEPS_BEFORE_KILL_MAX);

    Host() {
      String addresses =
          context.nodes().stream()
              .map(node -> node.channel().authority())
              .collect(Collectors.joining(","));
      List<String> command =
          new ArrayList<>(
              JavaProgram.agent(WorkflowHost.class, List.of(addresses, context.prefix())));
      // Linux shares CPU time by session, so a starting worker in its own session would starve the
      // nodes.
      command.removeIf(word -> word.endsWith("/setsid"));
      try {
        process = context.start(command);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      reader = CompletableFuture.runAsync(this::read, Thread.ofPlatform().daemon()::start);
    }

    private void read() {
      Caller caller = new Caller(context);
      process
          .inputReader()
          .lines()
          .filter(line -> line.startsWith(context.prefix()))
          .forEach(line -> record(caller, line.split(" ")));
    }

    private void record(Caller caller, String[] words) {
      long fence = Long.parseLong(words[3]);
      long value = Long.parseLong(words[4]);
      Map<String, Object> seen =
          Operation.map("what", words[1], "key", words[2], "fence", fence, "value", value);
      caller.look("observe", words[0], null, () -> seen, same -> same);
      if (stepsBeforeKill == 0) {
        victims.offer(this);
      } else if (words[1].equals("recorded") && value == fence) {
        stepsBeforeKill--;
      }
    }

    void kill() {
      // Process.destroyForcibly would close the pipe and lose the last observations.
      process.toHandle().destroyForcibly();
      reader.join();
      int exitCode = process.onExit().join().exitValue();
      if (exitCode != EXIT_BY_SIGKILL) {
        throw new IllegalStateException(
            "a worker exited with code " + exitCode + " before it was killed; see workers.log");
      }
    }
  }
}
