package io.caxton.client.cli.schedule;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.call.PayloadFile;
import io.caxton.client.cli.call.RetryOptions;
import io.caxton.client.cli.text.Encoding;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Resets;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import io.caxton.client.console.WallConverter;
import io.caxton.v1.CatchUp;
import io.caxton.v1.NewTask;
import io.caxton.v1.Overlap;
import io.caxton.v1.Schedule;
import io.caxton.v1.ScheduleSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "put",
    description = {
      "Creates or replaces a schedule.",
      "Give exactly one of --cron, --every and --at. Replacing a schedule discards its missed and"
          + " buffered times and restarts the count for --runs-max. A paused schedule stays paused."
    },
    footer = {
      "",
      "Examples:",
      "  caxton schedule put nightly 'report' --cron '30 2 * * *' --zone Europe/Berlin",
      "  caxton schedule put poll --every 5m --queue polls --overlap buffer_one",
      "  caxton schedule put once --at 2030-12-24T18:00:00Z --catch-up one"
    })
final class SchedulePut extends ClientCommand {
  /** When it runs. */
  static final class When {
    @Option(
        names = "--cron",
        paramLabel = "EXPRESSION",
        required = true,
        description =
            "Submit the task at the times that match this cron expression. Give five fields"
                + " (minute, hour, day of month, month, day of week) or a shorthand such as"
                + " @daily.")
    private String cron;

    @Option(
        names = "--every",
        paramLabel = "DURATION",
        required = true,
        converter = DurationConverter.class,
        description = "Submit the task at this fixed interval, from 1s to 365d.")
    private Duration every;

    @Option(
        names = "--at",
        paramLabel = "TIME",
        required = true,
        converter = WallConverter.class,
        description = "Submit the task once at this future time, such as 2030-12-24T18:00:00Z.")
    private Long at;
  }

  /** What is done about instants that were missed. */
  enum Missed {
    SKIP(CatchUp.CATCH_UP_SKIP),
    ONE(CatchUp.CATCH_UP_ONE),
    ALL(CatchUp.CATCH_UP_ALL);

    private final CatchUp catchUp;

    Missed(CatchUp catchUp) {
      this.catchUp = catchUp;
    }
  }

  /** What is done while the last task is unfinished. */
  enum Beside {
    SKIP(Overlap.OVERLAP_SKIP),
    ALLOW(Overlap.OVERLAP_ALLOW),
    BUFFER_ONE(Overlap.OVERLAP_BUFFER_ONE);

    private final Overlap overlap;

    Beside(Overlap overlap) {
      this.overlap = overlap;
    }
  }

  @Parameters(index = "0", paramLabel = "ID", description = "The schedule's id.")
  private String id;

  @Parameters(
      index = "1",
      paramLabel = "PAYLOAD",
      arity = "0..1",
      description = "The payload of each submitted task, as text of up to 64 KiB (default: empty).")
  private String payload;

  @ArgGroup(multiplicity = "1")
  private When when;

  @Mixin private PayloadFile payloadFile;
  @Mixin private Encoding encoding;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "The time zone for --cron, such as Europe/Berlin (default: UTC).")
  private String zone = "";

  @Option(
      names = "--anchor",
      paramLabel = "TIME",
      converter = WallConverter.class,
      description =
          "The time from which --every intervals are counted (default: 1970-01-01T00:00:00Z).")
  private long anchor;

  @Option(
      names = "--queue",
      paramLabel = "NAME",
      description = "The queue to submit the task to (default: the queue named 'default').")
  private String queue = "";

  @Option(
      names = "--priority",
      paramLabel = "0-9",
      description =
          "The task's priority within its queue. Higher priorities start first (default: 0).")
  private int priority;

  @Option(
      names = "--fairness-key",
      paramLabel = "KEY",
      description =
          "The tenant that the task belongs to. Within a priority, the queue takes turns among"
              + " fairness keys, so one tenant's backlog does not delay the others.")
  private String fairnessKey = "";

  @Mixin private RetryOptions retry;

  @Option(
      names = "--catch-up",
      paramLabel = "skip|one|all",
      description =
          "How to handle scheduled times that were missed during an outage or a pause: 'skip'"
              + " ignores them, 'one' submits a task for the latest, and 'all' submits up to"
              + " --catch-up-max tasks, subject to --overlap (default: skip).")
  private Missed missed = Missed.SKIP;

  @Option(
      names = "--catch-up-max",
      paramLabel = "N",
      description =
          "With '--catch-up all', submit tasks for at most the latest N missed times, from 1 to 300"
              + " (default: 10).")
  private int catchUpMax;

  @Option(
      names = "--late-after",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Treat a scheduled time as missed if its task cannot be submitted within this long, from"
              + " 100ms to 10m (default: 10s).")
  private Duration lateAfter = Duration.ZERO;

  @Option(
      names = "--overlap",
      paramLabel = "skip|allow|buffer_one",
      description =
          "What to do at a scheduled time if the previous task is unfinished: 'skip' submits"
              + " nothing, 'allow' submits the task anyway, and 'buffer_one' submits one task when"
              + " the previous one finishes (default: skip).")
  private Beside beside = Beside.SKIP;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      converter = WallConverter.class,
      description =
          "End the schedule after this time, such as 2030-12-31T00:00:00Z (default: no end).")
  private long until;

  @Option(
      names = "--runs-max",
      paramLabel = "N",
      description = "End the schedule after it has submitted N tasks (default: no limit).")
  private long runsMax;

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description = "Attach this label to the schedule. Repeat the option for more labels.")
  private Map<String, String> labels = Map.of();

  @Option(
      names = "--expect",
      paramLabel = "REVISION",
      description =
          "Replace the schedule only if it has this revision (compare-and-set). Use 0 to require"
              + " that the schedule does not exist yet.")
  private Long expected;

  @Override
  public int run(CaxtonClient client) throws IOException {
    if (payload != null && payloadFile.given()) {
      throw usage("PAYLOAD and --payload-file cannot be combined");
    }
    if (!zone.isEmpty() && when.cron == null) {
      throw usage("--zone requires --cron");
    }
    if (given("--anchor") && when.every == null) {
      throw usage("--anchor requires --every");
    }
    requireFor("--catch-up-max", missed == Missed.ALL, "--catch-up all");
    requireFor("--encoding", payloadFile.given(), "--payload-file");
    Schedule wanted = wanted();
    Resets resets =
        ifFound(client.schedules().get(id, ListOptions.read(false)))
            .map(found -> resets(found.getSchedule(), wanted))
            .orElseGet(() -> new Resets(wanted, wanted));
    OptionalLong revision = expected == null ? OptionalLong.empty() : OptionalLong.of(expected);
    Schedule schedule = join(client.schedules().put(wanted, revision));
    print(
        () -> resets.object(schedule),
        () ->
            ScheduleText.sheet(schedule)
                + resets.text(
                    "A put replaces the whole schedule. Repeat the options that you want to"
                        + " keep."));
    return ExitCode.OK;
  }

  private Resets resets(Schedule stored, Schedule wanted) {
    Schedule.Builder before = stored.toBuilder();
    stored.getAllFields().keySet().stream()
        .filter(field -> field.getNumber() >= Schedule.STATE_FIELD_NUMBER)
        .forEach(before::clearField);
    // These two defaults are sent explicitly, so they would not look omitted.
    Schedule.Builder after = wanted.toBuilder();
    if (!given("--catch-up") && stored.getCatchUp() != wanted.getCatchUp()) {
      after.clearCatchUp();
    }
    if (!given("--overlap") && stored.getOverlap() != wanted.getOverlap()) {
      after.clearOverlap();
    }
    return new Resets(before.build(), after.build());
  }

  private Schedule wanted() throws IOException {
    return Schedule.newBuilder()
        .setId(id)
        .setSpec(spec())
        .setTask(task())
        .setCatchUp(missed.catchUp)
        .setCatchUpMax(catchUpMax)
        .setLateAfterMillis(Range.millis("--late-after", lateAfter, Duration.ofMinutes(10)))
        .setOverlap(beside.overlap)
        .setUntilWallMillis(until)
        .setRunsMax(runsMax)
        .addAllLabels(Names.labels(labels))
        .build();
  }

  private ScheduleSpec.Builder spec() {
    ScheduleSpec.Builder spec = ScheduleSpec.newBuilder();
    if (when.cron != null) {
      return spec.setCron(ScheduleSpec.Cron.newBuilder().setExpression(when.cron).setZone(zone));
    }
    if (when.every != null) {
      return spec.setEvery(
          ScheduleSpec.Every.newBuilder()
              .setEveryMillis(when.every.toMillis())
              .setAnchorWallMillis(anchor));
    }
    return spec.setAt(ScheduleSpec.At.newBuilder().setWallMillis(when.at));
  }

  private NewTask.Builder task() throws IOException {
    NewTask.Builder task =
        NewTask.newBuilder().setQueue(queue).setPriority(priority).setFairnessKey(fairnessKey);
    if (payloadFile.given()) {
      task.setPayload(payloadFile.read(encoding));
    } else if (payload != null) {
      task.setPayload(ByteString.copyFromUtf8(payload));
    }
    retry.given().ifPresent(task::setRetry);
    return task;
  }

  private static CommandFailure usage(String message) {
    return new CommandFailure(ExitCode.USAGE, message, "See: caxton schedule put --help");
  }
}
