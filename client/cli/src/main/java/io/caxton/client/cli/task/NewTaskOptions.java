package io.caxton.client.cli.task;

import io.caxton.client.cli.call.RetryOptions;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import io.caxton.client.console.Text;
import io.caxton.client.console.WallConverter;
import io.caxton.client.run.Budgets;
import io.caxton.text.Traceparent;
import io.caxton.text.Tracestate;
import io.caxton.v1.Charge;
import io.caxton.v1.LateResults;
import io.caxton.v1.NewTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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

  @Option(
      names = "--queue",
      paramLabel = "NAME",
      description = "The queue to submit the task to (default: the queue named 'default').")
  private String queue = "";

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description = "Attach this label to the task. Repeat the option for more labels.")
  private Map<String, String> labels = Map.of();

  @Option(
      names = "--priority",
      paramLabel = "0-9",
      description =
          "The task's priority within its queue. Higher priorities start first (default: 0).")
  private int priority;

  @Mixin private RetryOptions retry;

  @Option(
      names = "--delay",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Wait this long, such as 10m, before the task may start. The delay pauses while the"
              + " cluster is down or has no leader, and resumes from the backup after a restore."
              + " For a wall-clock time, use --at or 'caxton schedule put --at'.")
  private Duration delay = Duration.ZERO;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      converter = WallConverter.class,
      description =
          "Do not start before this wall-clock time, written with its offset, such as"
              + " 2030-12-24T18:00:00+01:00. A task that becomes due while the cluster is down is"
              + " ready as soon as the cluster is back. A past time means immediately. Requires"
              + " feature level 8.")
  private long at;

  @Option(
      names = "--deadline",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Dead-letter the task instead of starting or retrying it once this much wall-clock time,"
              + " such as 2h, has passed since it was first submitted (default: no deadline).")
  private Duration deadline = Duration.ZERO;

  @Option(
      names = "--attempt-timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Fail an attempt that runs for longer than this, such as 5m (default: 0, which means no"
              + " limit).")
  private Duration attemptTimeout = Duration.ZERO;

  @Option(
      names = "--start-timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Dead-letter the task if no agent starts it within this time, such as 10m, after it"
              + " becomes due (default: 0, which means no limit).")
  private Duration startTimeout = Duration.ZERO;

  @Option(
      names = "--total-timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Dead-letter the task if it has not finished within this time, such as 1h, after"
              + " submission. This includes waiting and all attempts (default: 0, which means no"
              + " limit).")
  private Duration totalTimeout = Duration.ZERO;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description =
          "The task's ordering key. Tasks with the same key in the same queue run one at a time, in"
              + " submission order.")
  private String key = "";

  @Option(
      names = "--fairness-key",
      paramLabel = "KEY",
      description =
          "The tenant that the task belongs to. Within a priority, the queue takes turns among"
              + " fairness keys, so one tenant's backlog does not delay the others.")
  private String fairnessKey = "";

  @Option(
      names = "--capability",
      paramLabel = "NAME[:VERSION]",
      description =
          "Give the task only to agents that registered with this capability (default: any agent).")
  private String capability = "";

  @Option(
      names = "--needs-provider",
      description =
          "Reject the submission if no running agent has the --capability. By default, the task"
              + " waits for such an agent.")
  private boolean needsProvider;

  @Option(
      names = "--late",
      paramLabel = "POLICY",
      description =
          "How to handle a result that arrives after the agent has lost the task's lease: 'reject'"
              + " discards it, 'accept-if-unassigned' accepts it if the task is still waiting for"
              + " its next attempt, and 'park' stores it for 'caxton dead settle' (default:"
              + " reject).")
  private Late late = Late.REJECT;

  @Option(
      names = "--traceparent",
      paramLabel = "TRACE",
      description =
          "The W3C traceparent value that links the task to a distributed trace (default: the"
              + " TRACEPARENT environment variable).")
  private String traceparent;

  @Option(
      names = "--outcome-to",
      paramLabel = "AGENT",
      description =
          "Send the task's outcome to this agent as a message when the task finishes. The agent"
              + " must already be known to the cluster.")
  private String outcomeTo = "";

  @Option(
      names = "--charge",
      paramLabel = "KEY:UNIT=N",
      description =
          "Reserve N units from a budget for each attempt, such as acme:tokens=500. The task waits"
              + " until the budget has enough left. Repeat the option for up to 8 budgets.")
  private Map<String, Long> charges = Map.of();

  @Mixin private CapOptions caps = new CapOptions();

  private static Charge charge(String budget, long amount) {
    int colon = budget.lastIndexOf(':');
    if (colon < 0) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--charge names '" + budget + "' without a unit",
          "Use the form KEY:UNIT=N, such as acme:tokens=500.");
    }
    return Budgets.charge(budget.substring(0, colon), budget.substring(colon + 1), amount);
  }

  /** What others put into the environment does not fail a command. */
  private String trace() {
    String inherited = System.getenv().getOrDefault("TRACEPARENT", "");
    return traceparent != null ? traceparent : Traceparent.isValid(inherited) ? inherited : "";
  }

  /** How the options about time were understood; empty if there are none. */
  String timing() {
    List<String> parts = new ArrayList<>();
    if (at != 0) {
      parts.add(
          "due "
              + Names.wall(at)
              + (at < System.currentTimeMillis() ? ", which has already passed" : ""));
    }
    if (!delay.isZero()) {
      parts.add("delayed by " + Text.duration(delay.toMillis()));
    }
    if (!deadline.isZero()) {
      parts.add("deadline in " + Text.duration(deadline.toMillis()));
    }
    return String.join("; ", parts);
  }

  long deadlineMillis() {
    return deadline.toMillis();
  }

  NewTask.Builder template() {
    if (at != 0 && !delay.isZero()) {
      throw new CommandFailure(
          ExitCode.USAGE, "--at and --delay cannot be combined", "Remove one of the two options.");
    }
    if (!deadline.isZero() && at >= System.currentTimeMillis() + deadline.toMillis()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the task could never run: " + timing(),
          "--deadline counts from now. To count from --at, use --start-timeout.");
    }

    NewTask.Builder task =
        NewTask.newBuilder()
            .setQueue(queue)
            .addAllLabels(Names.labels(labels))
            .setPriority(priority)
            .setDueWallMillis(at)
            .setDelayMillis(delay.toMillis())
            .setAttemptTimeoutMillis(
                Range.millis("--attempt-timeout", attemptTimeout, ATTEMPT_TIMEOUT_MAX))
            .setStartTimeoutMillis(startTimeout.toMillis())
            .setTotalTimeoutMillis(totalTimeout.toMillis())
            .setOrderingKey(key)
            .setFairnessKey(fairnessKey)
            .setCapability(capability)
            .setNeedsProvider(needsProvider)
            .setTraceparent(trace())
            .setLateResults(late.policy);
    if (traceparent == null && !task.getTraceparent().isEmpty()) {
      task.setTracestate(Tracestate.fit(System.getenv().getOrDefault("TRACESTATE", "")));
    }
    task.setOutcomeTo(outcomeTo);
    charges.forEach((budget, amount) -> task.addCharges(charge(budget, amount)));
    task.addAllCaps(caps.caps());
    retry.given().ifPresent(task::setRetry);
    if (!deadline.isZero()) {
      task.setDeadlineWallMillis(System.currentTimeMillis() + deadline.toMillis());
    }
    return task;
  }
}
