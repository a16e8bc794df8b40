package io.caxton.client.cli.queue;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Range;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.v1.ListQueuesRequest;
import io.caxton.v1.ListQueuesResponse;
import io.caxton.v1.Queue;
import io.caxton.v1.QueueRates;
import io.caxton.v1.QueueStats;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "queue",
    mixinStandardHelpOptions = true,
    description = {
      "Inspects, configures, pauses and deletes task queues.",
      "A queue is created automatically when the first task is submitted to it."
    },
    subcommands = {
      QueueCommand.ListAll.class,
      QueueCommand.Get.class,
      QueuePut.class,
      QueueUpdate.class,
      QueueSteer.Pause.class,
      QueueSteer.Resume.class,
      QueueSteer.Drain.class,
      QueuePurge.class,
      QueueDelete.class
    })
public final class QueueCommand {
  @Command(name = "list", description = "Lists queues with their task counts, sorted by name.")
  static final class ListAll extends ClientCommand {
    @Option(
        names = "--limit",
        paramLabel = "N",
        defaultValue = "1000",
        description = "The maximum number of results to list (default: ${DEFAULT-VALUE}).")
    private int limit;

    @Option(
        names = "--stale",
        description =
            "Read from any node, even if its state is out of date. Works without a quorum.")
    private boolean stale;

    @Override
    public int run(CaxtonClient client) {
      Range.check("--limit", limit, 1, Integer.MAX_VALUE);
      ListQueuesRequest.Builder request =
          ListQueuesRequest.newBuilder().setRead(ListOptions.read(stale));
      Pages.Items<Queue> queues =
          Pages.all(
              limit,
              page -> join(client.queues().list(request.setPage(page).build())),
              ListQueuesResponse::getQueuesList,
              ListQueuesResponse::getNextPageToken);
      print(
          () -> queues.object("queues"),
          () -> queues.items().isEmpty() ? "no queues" : table(queues.items()) + queues.note());
      return ExitCode.OK;
    }

    private static Table table(List<Queue> queues) {
      Table table =
          new Table(
              "NAME",
              "MODE",
              ">PENDING",
              ">RUNNING",
              ">DEAD NOW",
              ">SUBMITTED",
              ">COMPLETED",
              ">RETRIED",
              ">DEAD TOTAL");
      queues.forEach(
          queue ->
              table.row(
                  queue.getName(),
                  mode(queue),
                  queue.getPendingTasks(),
                  queue.getRunningTasks(),
                  queue.getDeadTasks(),
                  queue.getSubmittedTotal(),
                  queue.getCompletedTotal(),
                  queue.getRetriedTotal(),
                  queue.getDeadTotal()));
      return table;
    }
  }

  @Command(
      name = "get",
      description = "Shows a queue's task counts, settings and activity in the last minute.")
  static final class Get extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The queue's name.")
    private String name;

    @Override
    public int run(CaxtonClient client) {
      QueueStats stats = join(client.queues().stats(name, ListOptions.read(false)));
      print(
          () -> ProtoJson.of(stats),
          () -> {
            Sheet sheet = sheet(stats.getQueue());
            stats
                .getByStateList()
                .forEach(
                    state -> sheet.line("now " + Names.of(state.getState()), state.getCount()));
            sheet.line("oldest pending age millis", stats.getOldestPendingAgeMillis());
            QueueRates rates = stats.getRates();
            return sheet
                .line("recent window millis", rates.getWithinMillis())
                .line("recently submitted", rates.getSubmitted())
                .line("recently granted", rates.getGranted())
                .line("recently completed", rates.getCompleted())
                .line("recently retried", rates.getRetried())
                .line("recently dead-lettered", rates.getDied());
          });
      return ExitCode.OK;
    }
  }

  private static String mode(Queue queue) {
    if (queue.getPaused()) {
      return queue.getDraining() ? "paused, draining" : "paused";
    }
    return queue.getDraining() ? "draining" : "open";
  }

  static Sheet sheet(Queue queue) {
    return new Sheet()
        .line("name", queue.getName())
        .line("mode", mode(queue))
        .line(
            "criticality",
            queue.getCriticalityValue() == 0
                ? ""
                : Names.of(queue.getCriticality().getValueDescriptor()))
        .line("pending", queue.getPendingTasks())
        .line("running", queue.getRunningTasks())
        .line("ready", queue.getReadyTasks())
        .line("delayed", queue.getDelayedTasks())
        .line("blocked by ordering key", queue.getBlockedTasks())
        .line("held compensations", queue.getHeldTasks())
        .line("finished and retained", queue.getRetainedTasks())
        .line("dead letters", queue.getDeadTasks())
        .line("submitted", queue.getSubmittedTotal())
        .line("granted", queue.getGrantedTotal())
        .line("completed", queue.getCompletedTotal())
        .line("cancelled", queue.getCancelledTotal())
        .line("dead-lettered", queue.getDeadTotal())
        .line("retried", queue.getRetriedTotal())
        .line("purged", queue.getPurgedTotal())
        .line("redriven", queue.getRedrivenTotal())
        .line("discarded", queue.getDiscardedTotal())
        .line("revived by late result", queue.getRevivedTotal())
        .line("lease millis", millis(queue.getLeaseMillis()))
        .line("retention millis", millis(queue.getRetentionMillis()))
        .line("retention tasks", queue.getRetentionTasks())
        .line("keep payload", queue.getKeepPayload() ? "yes" : "")
        .line("tasks max", queue.getTasksMax())
        .line("dead retention millis", millis(queue.getDeadRetentionMillis()))
        .line("dead tasks max", queue.getDeadTasksMax())
        .line("running max", queue.getRunningMax() == 0 ? "no limit" : queue.getRunningMax())
        .line("running max per key", queue.getRunningMaxPerKey())
        .line("rate", queue.getRateTasks())
        .line("rate period millis", millis(queue.getRatePeriodMillis()))
        .retry(queue.getRetry());
  }

  private static String millis(long millis) {
    return millis == 0 ? "" : millis + " (" + Text.duration(millis) + ")";
  }
}
