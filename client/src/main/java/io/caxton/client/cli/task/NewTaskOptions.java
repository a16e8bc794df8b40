package io.caxton.client.cli.task;

import io.caxton.client.cli.call.RetryOptions;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import io.caxton.client.run.Budgets;
import io.caxton.text.Traceparent;
import io.caxton.v1.Charge;
import io.caxton.v1.LateResults;
import io.caxton.v1.NewTask;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What a task to be submitted is told beside its payload and id. */
final class NewTaskOptions {
  private static final Duration ATTEMPT_TIMEOUT_MAX = Duration.ofMillis(Integer.MAX_VALUE);

  /** What becomes of a result that comes too late. */
  enum Late {
    REJECT(LateResults.LATE_RESULTS_REJECT),
    ACCEPT_IF_UNASSIGNED(LateResults.LATE_RESULTS_ACCEPT_IF_UNASSIGNED),
    PARK(LateResults.LATE_RESULTS_PARK);

    private final LateResults policy;

    Late(LateResults policy) {
      this.policy = policy;
    }

    /** As it is typed. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  @Option(names = "--queue", paramLabel = "NAME", description = "The queue (default: default).")
  private String queue = "";

  @Option(names = "--label", paramLabel = "KEY=VALUE", description = "A label; repeatable.")
  private Map<String, String> labels = Map.of();

  @Option(names = "--priority", paramLabel = "0-9", description = "9 goes first (default: 0).")
  private int priority;

  @Mixin private RetryOptions retry;

  @Option(
      names = "--delay",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Not granted before this time has passed.")
  private Duration delay = Duration.ZERO;

  @Option(
      names = "--deadline",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "DEAD instead of granted once this time has passed, counted from now.")
  private Duration deadline = Duration.ZERO;

  @Option(
      names = "--attempt-timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Time limit for one attempt; 0 means no limit.")
  private Duration attemptTimeout = Duration.ZERO;

  @Option(
      names = "--start-timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "DEAD if it is not granted within this time; 0 means no limit.")
  private Duration startTimeout = Duration.ZERO;

  @Option(
      names = "--total-timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "DEAD if it has not ended within this time; 0 means no limit.")
  private Duration totalTimeout = Duration.ZERO;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "Tasks of one key and queue run one at a time, in the order of submission.")
  private String key = "";

  @Option(
      names = "--capability",
      paramLabel = "NAME[:VERSION]",
      description = "Only agents that can do this are granted it.")
  private String capability = "";

  @Option(
      names = "--needs-provider",
      description = "Refuse it if no agent that runs can do it now (default: it waits for one).")
  private boolean needsProvider;

  @Option(
      names = "--late",
      paramLabel = "WAY",
      description =
          "What becomes of a result that comes too late: ${COMPLETION-CANDIDATES} (default:"
              + " reject).")
  private Late late = Late.REJECT;

  @Option(
      names = "--traceparent",
      paramLabel = "TRACE",
      description =
          "The trace that it belongs to, as W3C trace context writes it (default: that of the"
              + " variable TRACEPARENT).")
  private String traceparent;

  @Option(
      names = "--outcome-to",
      paramLabel = "AGENT",
      description = "Is sent its outcome when it ends.")
  private String outcomeTo = "";

  @Option(
      names = "--charge",
      paramLabel = "KEY:UNIT=N",
      description = "Reserved of this budget by each claim; repeatable.")
  private Map<String, Long> charges = Map.of();

  private static Charge charge(String budget, long amount) {
    int colon = budget.lastIndexOf(':');
    if (colon < 0) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--charge names '" + budget + "' without a unit",
          "Give it as acme:tokens=500.");
    }
    return Budgets.charge(budget.substring(0, colon), budget.substring(colon + 1), amount);
  }

  /** What others put into the environment does not fail a command. */
  private String trace() {
    String inherited = System.getenv().getOrDefault("TRACEPARENT", "");
    return traceparent != null ? traceparent : Traceparent.isValid(inherited) ? inherited : "";
  }

  NewTask.Builder template() {
    NewTask.Builder task =
        NewTask.newBuilder()
            .setQueue(queue)
            .addAllLabels(Names.labels(labels))
            .setPriority(priority)
            .setDelayMillis(delay.toMillis())
            .setAttemptTimeoutMillis(
                Range.millis("--attempt-timeout", attemptTimeout, ATTEMPT_TIMEOUT_MAX))
            .setStartTimeoutMillis(startTimeout.toMillis())
            .setTotalTimeoutMillis(totalTimeout.toMillis())
            .setOrderingKey(key)
            .setCapability(capability)
            .setNeedsProvider(needsProvider)
            .setTraceparent(trace())
            .setLateResults(late.policy);
    task.setOutcomeTo(outcomeTo);
    charges.forEach((budget, amount) -> task.addCharges(charge(budget, amount)));
    retry.given().ifPresent(task::setRetry);
    if (!deadline.isZero()) {
      task.setDeadlineWallMillis(System.currentTimeMillis() + deadline.toMillis());
    }
    return task;
  }
}
