package io.caxton.client.cli.schedule;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.DeleteScheduleResponse;
import io.caxton.v1.ListSchedulesRequest;
import io.caxton.v1.ListSchedulesResponse;
import io.caxton.v1.Schedule;
import io.caxton.v1.ScheduleState;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "schedule",
    mixinStandardHelpOptions = true,
    description = "Manages schedules, which submit tasks automatically at set times.",
    subcommands = {
      SchedulePut.class,
      ScheduleCommand.Get.class,
      ScheduleCommand.ListAll.class,
      ScheduleCommand.Pause.class,
      ScheduleCommand.Resume.class,
      ScheduleCommand.Delete.class,
      ScheduleCommand.Trigger.class
    })
public final class ScheduleCommand {
  /** A command about one schedule. */
  abstract static class OfOne extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The schedule's id.")
    String id;

    int show(Schedule schedule) {
      print(() -> ProtoJson.of(schedule), () -> ScheduleText.sheet(schedule));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "get",
      description = "Shows a schedule's settings, task payload, next scheduled time and counters.")
  static final class Get extends OfOne {
    @Override
    public int run(CaxtonClient client) {
      return show(join(client.schedules().get(id, ListOptions.read(false))).getSchedule());
    }
  }

  @Command(
      name = "list",
      description = "Lists schedules, sorted by id.",
      footer = {"", "Example:", "  caxton schedule list --state active --prefix team/a/"})
  static final class ListAll extends ClientCommand {
    @Mixin private ListOptions list;

    @Option(
        names = "--prefix",
        paramLabel = "TEXT",
        description = "List only schedules whose ids start with this prefix.")
    private String prefix = "";

    @Option(
        names = "--state",
        paramLabel = "STATE",
        split = ",",
        description =
            "List only schedules in these comma-separated states: active, paused, ended (default:"
                + " all).")
    private List<String> states = List.of();

    @Override
    public int run(CaxtonClient client) {
      ListSchedulesRequest.Builder request =
          ListSchedulesRequest.newBuilder()
              .setIdPrefix(prefix)
              .addAllStates(states.stream().map(ListAll::state).toList())
              .addAllLabels(list.labels())
              .setRead(list.read());
      Pages.Items<Schedule> schedules =
          Pages.all(
              list.limit(),
              page -> join(client.schedules().list(request.setPage(page).build())),
              ListSchedulesResponse::getSchedulesList,
              ListSchedulesResponse::getNextPageToken);
      print(
          () -> schedules.object("schedules"),
          () ->
              schedules.items().isEmpty()
                  ? "no schedules"
                  : ScheduleText.table(schedules.items()) + schedules.note());
      return ExitCode.OK;
    }

    private static ScheduleState state(String name) {
      return Arrays.stream(ScheduleState.values())
          .filter(s -> ScheduleText.state(s).equalsIgnoreCase(name))
          .findFirst()
          .orElseThrow(
              () ->
                  new CommandFailure(
                      ExitCode.USAGE,
                      "'" + name + "' is not a valid schedule state",
                      "Valid states are ACTIVE, PAUSED, ENDED."));
    }
  }

  @Command(
      name = "pause",
      description = "Stops a schedule from submitting tasks until it is resumed.")
  static final class Pause extends OfOne {
    @Option(
        names = "--note",
        paramLabel = "TEXT",
        description = "The reason for the pause, up to 256 bytes. 'caxton schedule get' shows it.")
    private String note = "";

    @Override
    public int run(CaxtonClient client) {
      return show(join(client.schedules().pause(id, note)));
    }
  }

  @Command(
      name = "resume",
      description = {
        "Resumes a paused schedule.",
        "The schedule's --catch-up policy decides whether tasks are submitted for the times missed"
            + " during the pause. By default, they are skipped."
      })
  static final class Resume extends OfOne {
    @Override
    public int run(CaxtonClient client) {
      return show(join(client.schedules().resume(id)));
    }
  }

  @Command(
      name = "delete",
      description = "Deletes a schedule. Tasks that it has already submitted are not affected.")
  @Destructive
  static final class Delete extends OfOne {
    @Option(
        names = "--expect",
        paramLabel = "REVISION",
        description = "Delete the schedule only if it has this revision.")
    private Long expected;

    @Override
    public int run(CaxtonClient client) {
      OptionalLong revision = expected == null ? OptionalLong.empty() : OptionalLong.of(expected);
      DeleteScheduleResponse response = join(client.schedules().delete(id, revision));
      print(() -> ProtoJson.of(response), () -> "deleted " + id);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "trigger",
      description = {
        "Submits a schedule's task immediately and prints the task's id.",
        "This also works while the schedule is paused, and counts toward its --runs-max. It is"
            + " rejected while the previous task is unfinished, unless the schedule has '--overlap"
            + " allow'."
      })
  static final class Trigger extends OfOne {
    @Override
    public int run(CaxtonClient client) {
      String taskId = join(client.schedules().trigger(id));
      print(() -> Json.object("task_id", taskId), () -> taskId);
      return ExitCode.OK;
    }
  }
}
