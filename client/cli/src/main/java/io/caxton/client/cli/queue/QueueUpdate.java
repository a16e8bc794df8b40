package io.caxton.client.cli.queue;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.Queues;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Queue;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "update",
    description =
        "Changes the given settings of an existing queue and keeps the others, including those that"
            + " another client changes concurrently.",
    footer = {
      "",
      "Examples:",
      "  caxton queue update reviews --running-max 5",
      "  caxton queue update reviews --backoff 30s --reset retention,rate"
    })
final class QueueUpdate extends ClientCommand {
  /** A setting, named like its option. */
  enum Setting {
    LEASE,
    RETENTION,
    RETENTION_TASKS,
    KEEP_PAYLOAD,
    DEAD_RETENTION,
    DEAD_TASKS_MAX,
    TASKS_MAX,
    RUNNING_MAX,
    RUNNING_MAX_PER_KEY,
    RATE,
    RATE_PERIOD,
    CRITICALITY,
    ATTEMPTS,
    BACKOFF,
    BACKOFF_MAX,
    BACKOFF_PERCENT,
    JITTER_PERCENT;

    void clear(Queue.Builder queue) {
      switch (this) {
        case LEASE -> queue.clearLeaseMillis();
        case RETENTION -> queue.clearRetentionMillis();
        case RETENTION_TASKS -> queue.clearRetentionTasks();
        case KEEP_PAYLOAD -> queue.clearKeepPayload();
        case DEAD_RETENTION -> queue.clearDeadRetentionMillis();
        case DEAD_TASKS_MAX -> queue.clearDeadTasksMax();
        case TASKS_MAX -> queue.clearTasksMax();
        case RUNNING_MAX -> queue.clearRunningMax();
        case RUNNING_MAX_PER_KEY -> queue.clearRunningMaxPerKey();
        case RATE -> queue.clearRateTasks();
        case RATE_PERIOD -> queue.clearRatePeriodMillis();
        case CRITICALITY -> queue.clearCriticality();
        case ATTEMPTS -> queue.getRetryBuilder().clearAttemptsMax();
        case BACKOFF -> queue.getRetryBuilder().clearBackoffInitialMillis();
        case BACKOFF_MAX -> queue.getRetryBuilder().clearBackoffMaxMillis();
        case BACKOFF_PERCENT -> queue.getRetryBuilder().clearBackoffPercent();
        case JITTER_PERCENT -> queue.getRetryBuilder().clearJitterPercent();
      }
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  @Parameters(paramLabel = "NAME", description = "The queue's name.")
  private String name;

  @Mixin private QueueOptions options;

  @Option(
      names = "--reset",
      paramLabel = "SETTING",
      split = ",",
      description = "Return these settings to their built-in values: ${COMPLETION-CANDIDATES}.")
  private List<Setting> reset = List.of();

  @Override
  public int run(CaxtonClient client) {
    List<Setting> changed =
        Arrays.stream(Setting.values()).filter(setting -> given("--" + setting)).toList();
    if (changed.isEmpty() && reset.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE, "no setting to change was given", "See: caxton queue update --help");
    }
    for (Setting setting : reset) {
      if (changed.contains(setting)) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "--" + setting + " contradicts --reset " + setting,
            "Remove one of the two options.");
      }
    }
    Queue queue = update(client.queues());
    print(() -> ProtoJson.of(queue), () -> QueueCommand.sheet(queue));
    return ExitCode.OK;
  }

  /** Compare-and-set, repeated until no other change comes between the read and the write. */
  private Queue update(Queues queues) {
    long began = System.nanoTime();
    while (true) {
      Queue current = join(queues.get(name, ListOptions.read(false))).getQueue();
      Queue.Builder settings = Queues.settings(current).toBuilder();
      reset.forEach(setting -> setting.clear(settings));
      try {
        return join(queues.put(options.applyTo(settings), current.getRevision()));
      } catch (CaxtonException failure) {
        if (failure.reason() == ErrorReason.UNSUPPORTED
            && !given("--keep-payload")
            && !given("--running-max-per-key")) {
          throw new CommandFailure(
              ExitCode.FAILED,
              "queue update needs a cluster at feature level 8",
              "Finish upgrading the cluster, or give all settings to 'caxton queue put'.");
        }
        if (failure.reason() != ErrorReason.REVISION_MISMATCH
            || System.nanoTime() - began > connection.timeout().toNanos()) {
          throw failure;
        }
      }
    }
  }
}
