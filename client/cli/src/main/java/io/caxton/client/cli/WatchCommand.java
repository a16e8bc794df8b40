package io.caxton.client.cli;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.Watch;
import io.caxton.client.WatchListener;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.saga.SagaText;
import io.caxton.client.cli.schedule.ScheduleText;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.value.ValueText;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Text;
import io.caxton.v1.Agent;
import io.caxton.v1.Change;
import io.caxton.v1.Noun;
import io.caxton.v1.Schedule;
import io.caxton.v1.Task;
import io.caxton.v1.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "watch",
    description =
        "Prints changes to tasks, agents and other resources in commit order, until Ctrl-C.",
    footer = {
      "",
      "Each line starts with the change's position (cluster-wide revision), then + for a created or"
          + " updated resource, or - for a removed one. With --json, each line is one JSON object."
          + " The watch resumes after lost connections and leader changes.",
      "",
      "Examples:",
      "  caxton watch --noun task --queue reviews",
      "  caxton watch --from 1 --count 10 --json"
    })
final class WatchCommand extends ClientCommand {
  /** What a change can be about. */
  enum Thing {
    AGENT(Noun.NOUN_AGENT),
    ROUTE(Noun.NOUN_ROUTE),
    TASK(Noun.NOUN_TASK),
    JOURNAL(Noun.NOUN_JOURNAL),
    CHECKPOINT(Noun.NOUN_CHECKPOINT),
    CONVERSATION(Noun.NOUN_CONVERSATION),
    SCHEDULE(Noun.NOUN_SCHEDULE),
    SAGA(Noun.NOUN_SAGA),
    VALUE(Noun.NOUN_VALUE),
    CONFLICT(Noun.NOUN_CONFLICT);

    private final Noun noun;

    Thing(Noun noun) {
      this.noun = noun;
    }
  }

  @Option(
      names = "--from",
      paramLabel = "POSITION",
      description =
          "Print changes after this position (cluster-wide revision), which the cluster must have"
              + " reached (default: 0, which prints only new changes).")
  private long from;

  @Option(
      names = "--noun",
      paramLabel = "NOUN",
      split = ",",
      description =
          "Watch only these resource types: agent, route, task, journal, checkpoint, conversation,"
              + " schedule, saga, value, conflict (default: all except value and conflict).")
  private List<Thing> things = List.of();

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Watch only resources whose id starts with this text.")
  private String prefix = "";

  @Option(
      names = "--queue",
      paramLabel = "NAME",
      description = "Print task changes only for this queue (default: all queues).")
  private String queue = "";

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "Exit after this number of changes (default: no limit).")
  private long count = Long.MAX_VALUE;

  @Option(
      names = "--for",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Exit after this duration, such as 30s (default: no limit).")
  private Duration atMost;

  @Override
  public int run(CaxtonClient client) throws InterruptedException {
    requireFor("--queue", things.isEmpty() || things.contains(Thing.TASK), "--noun task");
    WatchRequest.Builder request =
        WatchRequest.newBuilder().setFromPosition(from).setIdPrefix(prefix).setQueue(queue);
    things.forEach(thing -> request.addNouns(thing.noun));
    CompletableFuture<Void> end = new CompletableFuture<>();
    try (Watch watch = client.watch(request.build(), new Printer(end))) {
      if (!connection.json()) {
        watch.started().thenAccept(at -> err().println("watching from position " + at));
      }
      try {
        end.get(atMost == null ? Long.MAX_VALUE : atMost.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException enough) {
        // An empty output means "no changes" only if a node accepted the watch.
        watch.started().get(connection.timeout().toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (TimeoutException neverStarted) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          "no node accepted the watch",
          "Check the addresses, and run 'caxton cluster status' to see whether the cluster is up.");
    } catch (ExecutionException failed) {
      throw (CaxtonException) failed.getCause();
    }
    return ExitCode.OK;
  }

  private final class Printer implements WatchListener {
    private final CompletableFuture<Void> end;
    private long printed;

    Printer(CompletableFuture<Void> end) {
      this.end = end;
    }

    @Override
    public void onChanges(List<Change> changes, long position) {
      for (Change change : changes) {
        if (printed < count) {
          printed++;
          out().println(connection.json() ? Json.of(ProtoJson.of(change)) : line(change));
        }
      }
      out().flush();
      if (printed >= count) {
        end.complete(null);
      }
    }

    @Override
    public boolean onRestored(long position) {
      err()
          .println(
              "the cluster was restored from a backup; the watch continues from position "
                  + position);
      return true;
    }

    @Override
    public void onEnd(CaxtonException failure) {
      end.completeExceptionally(failure);
    }
  }

  static String line(Change change) {
    String what =
        switch (change.getResourceCase()) {
          case AGENT -> agent(change.getAgent());
          case ROUTE -> "route " + change.getRoute().getName();
          case TASK -> task(change.getTask());
          case JOURNAL ->
              "journal "
                  + change.getJournal().getAgentId()
                  + " to "
                  + change.getJournal().getLastSeq();
          case SAGA -> SagaText.line(change.getSaga());
          case CONVERSATION -> "conversation " + change.getConversation().getId();
          case CHECKPOINT ->
              "checkpoint "
                  + change.getCheckpoint().getAgentId()
                  + " "
                  + change.getCheckpoint().getVersion();
          case SCHEDULE -> schedule(change.getSchedule());
          case VALUE -> ValueText.line(change.getValue());
          case CONFLICT -> ValueText.line(change.getConflict());
          case RESOURCE_NOT_SET -> "(unknown)";
        };
    boolean removed = change.getKind() == Change.Kind.KIND_REMOVED;
    return change.getPosition() + "  " + (removed ? "- " : "+ ") + Text.oneLine(what);
  }

  private static String schedule(Schedule schedule) {
    return "schedule "
        + schedule.getId()
        + "  "
        + ScheduleText.state(schedule.getState())
        + (schedule.getNextInstant() == 0
            ? ""
            : "  next " + ScheduleText.wall(schedule, schedule.getNextInstant()));
  }

  private static String agent(Agent agent) {
    return "agent "
        + agent.getId()
        + "  "
        + Names.of(agent.getState())
        + "  epoch "
        + agent.getEpoch();
  }

  private static String task(Task task) {
    String owner =
        task.getAgentId().isEmpty()
            ? ""
            : "  attempt "
                + task.getAttempt()
                + " at "
                + task.getAgentId()
                + ", fence "
                + task.getFence();
    return "task "
        + task.getId()
        + "  "
        + task.getQueue()
        + "  "
        + Names.of(task.getState())
        + owner;
  }
}
