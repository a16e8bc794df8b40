package io.caxton.jepsen.bench.machine;

import io.caxton.state.StateMachine;
import io.caxton.state.limit.Limits;
import io.caxton.state.result.Result;
import io.caxton.v1.Record;
import io.caxton.v1.Reply;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Applies full task cycles (submit, claim, complete) to the state machine alone, every call in a
 * session and checked by the dedup gate, on one thread. Only apply and freeze are timed, not the
 * making of the requests.
 */
@Command(
    name = "core",
    mixinStandardHelpOptions = true,
    description =
        "Measures how fast the state machine applies and deduplicates commands, without network or"
            + " disk.")
public final class CoreBench implements Callable<Integer> {
  private static final int COMMANDS_IN_A_RECORD = 100;
  private static final int RECORDS_PREPARED = 64;

  @Option(names = "--json", description = "Print one JSON object, for scripts.")
  private boolean json;

  @Option(
      names = {"--commands", "--tasks"},
      defaultValue = "3000000",
      description =
          "The number of commands to time, after a warm-up of a quarter as many (default:"
              + " ${DEFAULT-VALUE}).",
      paramLabel = "N")
  private long commands;

  @Option(
      names = "--batch",
      defaultValue = "1",
      description = "The number of tasks in each command (default: ${DEFAULT-VALUE}).",
      paramLabel = "N")
  private int items;

  @Option(
      names = "--payload-bytes",
      defaultValue = "256",
      description = "The size of each task's payload in bytes (default: ${DEFAULT-VALUE}).",
      paramLabel = "N")
  private int payloadBytes;

  @Option(
      names = "--pending",
      defaultValue = "0",
      description =
          "The number of pending tasks to store in another queue before measuring (default:"
              + " ${DEFAULT-VALUE}).",
      paramLabel = "N")
  private int pendingTasks;

  @Option(
      names = "--freeze",
      description =
          "Create a read-only view of the state after every log record, as a server does for"
              + " reads.")
  private boolean freezes;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    StateMachine machine = new StateMachine(Limits.BUILT_IN);
    CycleCommands cycles =
        new CycleCommands(items, payloadBytes, COMMANDS_IN_A_RECORD, machine.position());
    for (Record record : cycles.prelude(pendingTasks)) {
      machine.apply(record, CoreBench::check);
    }
    apply(machine, cycles, commands / 4);
    long timedFrom = machine.position();
    long nanos = apply(machine, cycles, commands);
    print(machine.position() - timedFrom, nanos);
    return 0;
  }

  /** Gives the nanoseconds that it took to apply at least so many commands. */
  private long apply(StateMachine machine, CycleCommands cycles, long count) {
    long nanos = 0;
    long end = machine.position() + count;
    while (machine.position() < end) {
      List<Record> records = new ArrayList<>(RECORDS_PREPARED);
      for (int i = 0; i < RECORDS_PREPARED; i++) {
        records.add(cycles.next());
      }
      long started = System.nanoTime();
      for (Record record : records) {
        machine.apply(record, CoreBench::check);
        if (freezes) {
          machine.freeze();
        }
      }
      nanos += System.nanoTime() - started;
    }
    return nanos;
  }

  private static void check(int index, Result result) {
    Reply reply = result.reply();
    boolean refused =
        reply.hasRefusal()
            || result.replayed()
            || (reply.hasCompleteTasks() && reply.getCompleteTasks().getResults(0).hasRefusal())
            || (reply.hasClaimTasks() && reply.getClaimTasks().getGrantsCount() == 0);
    if (refused) {
      throw new IllegalStateException("command " + index + " was rejected: " + reply);
    }
  }

  private void print(long applied, long nanos) {
    double seconds = nanos / 1e9;
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        Locale.ROOT,
        json
            ? "{\"operations_per_second\":%.0f,\"items_per_second\":%.0f,\"nanos_per_item\":%.0f,"
                + "\"commands\":%d,\"seconds\":%.3f}%n"
            : "%.0f commands/s, %.0f task operations/s, %.0f ns each (%d commands in %.1f s)%n",
        applied / seconds,
        applied * (double) items / seconds,
        nanos / ((double) applied * items),
        applied,
        seconds);
    out.flush();
  }
}
