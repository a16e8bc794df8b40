package io.caxton.client.cli.task;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.CountTasksResponse;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.ListTasksResponse;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "task",
    mixinStandardHelpOptions = true,
    description = {
      "Submits, inspects and cancels tasks.",
      "A task is a unit of work with a payload. It waits in a queue until an agent (a worker"
          + " process) leases it, and it is retried if the attempt fails."
    },
    subcommands = {
      TaskSubmit.class,
      TaskCommand.Get.class,
      TaskCommand.ListAll.class,
      TaskCommand.Count.class,
      TaskCommand.Cancel.class,
      TaskBulk.class,
      TaskAwait.class,
      TaskFollow.class,
      TaskExplain.class
    })
public final class TaskCommand {
  @Command(
      name = "get",
      description = "Shows one task with its payload, result and failed attempts.",
      footer = {"", "Example:", "  caxton task get order-17 --json"})
  static final class Get extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The task's id.")
    private String id;

    @Override
    public int run(CaxtonClient client) {
      Task task = join(client.tasks().get(id));
      print(() -> ProtoJson.of(task), () -> TaskText.sheet(task));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "list",
      description = "Lists tasks in submission order.",
      footer = {
        "",
        "Example:",
        "  caxton task list --queue reviews --state pending,running",
        "  caxton task list --since 1h --newest-first"
      })
  static final class ListAll extends ClientCommand {
    @Mixin private ListOptions list;
    @Mixin private TaskFilterOptions filter;

    @Option(names = "--newest-first", description = "List the most recently submitted tasks first.")
    private boolean newestFirst;

    @Override
    public int run(CaxtonClient client) {
      ListTasksRequest.Builder request =
          ListTasksRequest.newBuilder()
              .setFilter(filter.filter(list.labels()))
              .setNewestFirst(newestFirst)
              .setRead(list.read());
      Pages.Items<Task> tasks =
          Pages.all(
              list.limit(),
              page -> join(client.tasks().list(request.setPage(page).build())),
              ListTasksResponse::getTasksList,
              ListTasksResponse::getNextPageToken);
      print(
          () -> tasks.object("tasks"),
          () ->
              tasks.items().isEmpty() ? "no tasks" : TaskText.table(tasks.items()) + tasks.note());
      return ExitCode.OK;
    }
  }

  @Command(name = "count", description = "Counts tasks, in total and by state.")
  static final class Count extends ClientCommand {
    @Mixin private ListOptions list;
    @Mixin private TaskFilterOptions filter;

    @Override
    public int run(CaxtonClient client) {
      if (given("--limit")) {
        err().println("caxton: --limit has no effect here: all matching tasks are counted");
      }
      CountTasksResponse response =
          join(client.tasks().count(filter.filter(list.labels()), list.read()));
      Map<String, Object> states = new LinkedHashMap<>();
      response
          .getByStateList()
          .forEach(state -> states.put(Names.of(state.getState()), state.getCount()));
      long dead = (Long) states.getOrDefault("DEAD", 0L);
      long deadLetters = response.hasDeadLetters() ? response.getDeadLetters() : dead;
      print(
          () ->
              Json.object(
                  "count",
                  response.getCount(),
                  "by_state",
                  states,
                  "dead_letters",
                  deadLetters,
                  "position",
                  response.getInfo().getPosition()),
          () -> {
            Sheet sheet = new Sheet();
            states.forEach(
                (state, count) -> sheet.line(state, state.equals("DEAD") ? deadLetters : count));
            if (dead > deadLetters) {
              sheet.line("REDRIVEN OR COMPENSATED", dead - deadLetters);
            }
            return sheet + "total " + response.getCount();
          });
      return ExitCode.OK;
    }
  }

  @Command(
      name = "cancel",
      description = "Cancels pending or running tasks by id.",
      footer = {
        "",
        "The exit code is not 0 if any task could not be cancelled, for example because it had"
            + " already finished.",
        "To cancel tasks by queue, label or age, use 'caxton task bulk cancel'."
      })
  @Destructive
  static final class Cancel extends ClientCommand {
    @Parameters(paramLabel = "ID", arity = "1..*", description = "The ids of the tasks to cancel.")
    private List<String> ids;

    @Override
    public int run(CaxtonClient client) {
      List<CompletableFuture<TaskState>> calls =
          ids.stream().map(id -> client.tasks().cancel(id)).toList();
      List<Object> results = new ArrayList<>();
      List<String> lines = new ArrayList<>();
      int exitCode = ExitCode.OK;
      for (int i = 0; i < ids.size(); i++) {
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("task_id", ids.get(i));
        try {
          String state = Names.of(join(calls.get(i)));
          result.put("state", state);
          lines.add(ids.get(i) + "  " + state);
        } catch (CaxtonException refused) {
          result.put("reason", refused.reason().name());
          result.put("message", refused.getMessage());
          lines.add(ids.get(i) + "  " + refused.getMessage());
          exitCode = ids.size() == 1 ? ExitCode.of(refused) : ExitCode.FAILED;
        }
        results.add(result);
      }
      print(() -> Map.of("tasks", results), () -> String.join("\n", lines));
      return exitCode;
    }
  }

  /** Which tasks a list or a count is about. */
  static final class TaskFilterOptions {
    @Option(
        names = "--queue",
        paramLabel = "NAME",
        description = "Include only tasks in this queue (default: all queues).")
    private String queue = "";

    @Option(
        names = "--state",
        paramLabel = "STATE",
        split = ",",
        description =
            "Include only tasks in these comma-separated states: pending, running, completed,"
                + " compensating, dead, cancelled (default: all).")
    private List<String> states = List.of();

    @Option(
        names = "--prefix",
        paramLabel = "TEXT",
        description = "Include only tasks whose ids start with this prefix.")
    private String prefix = "";

    @Option(
        names = "--agent",
        paramLabel = "ID",
        description = "Include only tasks whose latest attempt was given to this agent.")
    private String agent = "";

    @Option(
        names = "--older-than",
        paramLabel = "DURATION",
        converter = DurationConverter.class,
        description =
            "Include only tasks that were submitted at least this long ago, such as 12h or 2d.")
    private Duration olderThan = Duration.ZERO;

    @Option(names = "--paused", description = "Include only paused tasks.")
    private boolean paused;

    @Option(
        names = "--on-version",
        paramLabel = "VERSION",
        description = "Include only runs that are pinned to this version of their workers.")
    private String version = "";

    @Option(
        names = "--since",
        paramLabel = "TIME",
        converter = PastConverter.class,
        description =
            "Include only tasks submitted since this time, such as 1h (ago) or"
                + " 2026-12-24T18:00:00Z.")
    private long since;

    @Option(
        names = "--until",
        paramLabel = "TIME",
        converter = PastConverter.class,
        description = "Include only tasks submitted before this time.")
    private long until;

    @Option(
        names = "--ended-since",
        paramLabel = "TIME",
        converter = PastConverter.class,
        description = "Include only tasks that have ended since this time.")
    private long endedSince;

    @Option(
        names = "--parent",
        paramLabel = "ID",
        description = "Include only the children of this run.")
    private String parent = "";

    @Option(
        names = "--root",
        paramLabel = "ID",
        description = "Include only the descendants of this top-level run.")
    private String root = "";

    @Option(
        names = "--root-label",
        paramLabel = "KEY=VALUE",
        description = "Include only the top-level runs with this label, and their descendants.")
    private Map<String, String> rootLabels = Map.of();

    @Option(
        names = "--waits-for",
        paramLabel = "NAME",
        description =
            "Include only runs that wait for this, such as question, child, sleep, budget or"
                + " 'signal paid'.")
    private String waitsFor = "";

    io.caxton.v1.TaskFilter filter(List<io.caxton.v1.Label> labels) {
      return io.caxton.v1.TaskFilter.newBuilder()
          .setQueue(queue)
          .addAllStates(Names.taskStates(states))
          .setIdPrefix(prefix)
          .setAgentId(agent)
          .setPausedOnly(paused)
          .setVersion(version)
          .setSinceWallMillis(since)
          .setUntilWallMillis(until)
          .setEndedSinceWallMillis(endedSince)
          .setParentTaskId(parent)
          .setRootTaskId(root)
          .addAllRootLabels(Names.labels(rootLabels))
          .setWaitsFor(waitsFor)
          .setAgeMinMillis(olderThan.toMillis())
          .addAllLabels(labels)
          .build();
    }
  }
}
