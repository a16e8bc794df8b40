package io.caxton.client.cli.quota;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Range;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.v1.FleetUsage;
import io.caxton.v1.ListQuotasResponse;
import io.caxton.v1.Quota;
import io.caxton.v1.SetQuotaRequest;
import java.util.List;
import java.util.function.LongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "quota",
    mixinStandardHelpOptions = true,
    description = {
      "Limits the stored bytes, waiting tasks and request rate of a fleet (namespace).",
      "A fleet at its quota cannot add work, but can still finish and delete it."
    },
    subcommands = {
      QuotaCommand.SetLimits.class,
      QuotaCommand.Get.class,
      QuotaCommand.ListAll.class,
      QuotaCommand.Delete.class
    })
public final class QuotaCommand {
  @Command(
      name = "set",
      description = {
        "Changes the limits of a fleet. For operators.",
        "An omitted limit is unchanged, and 0 removes a limit. A limit below the current usage"
            + " deletes nothing."
      },
      footer = {
        "",
        "Examples:",
        "  caxton quota set --fleet search --stored-bytes 10GB --waiting-tasks 100000",
        "  caxton quota set --fleet search --requests-per-second 500"
      })
  static final class SetLimits extends ClientCommand {
    private static final long LIMIT_MAX = 1_000_000_000_000_000L;
    private static final int RATE_MAX = 1_000_000;

    @Option(
        names = "--stored-bytes",
        paramLabel = "SIZE",
        converter = SizeConverter.class,
        description = "The maximum size of all the fleet's data, such as 500MB or 10GiB.")
    private Long storedBytes;

    @Option(
        names = "--waiting-tasks",
        paramLabel = "N",
        description =
            "The maximum number of pending tasks in all its queues, including delayed tasks and"
                + " suspended runs.")
    private Long waitingTasks;

    @Option(
        names = "--requests-per-second",
        paramLabel = "N",
        description =
            "The maximum rate of requests that add or query data. A batch counts as one request.")
    private Integer requestsPerSecond;

    @Override
    public int run(CaxtonClient client) {
      SetQuotaRequest.Builder request = SetQuotaRequest.newBuilder();
      if (storedBytes != null) {
        Range.check("--stored-bytes", storedBytes, 0, LIMIT_MAX);
        request.setStoredBytes(storedBytes);
      }
      if (waitingTasks != null) {
        Range.check("--waiting-tasks", waitingTasks, 0, LIMIT_MAX);
        request.setWaitingTasks(waitingTasks);
      }
      if (requestsPerSecond != null) {
        Range.check("--requests-per-second", requestsPerSecond, 0, RATE_MAX);
        request.setRequestsPerSecond(requestsPerSecond);
      }
      if (request.getAllFields().isEmpty()) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "no limit was given",
            "Add --stored-bytes, --waiting-tasks or --requests-per-second.");
      }
      join(client.quotas().set(request.build()));
      return show(this, client);
    }
  }

  @Command(
      name = "get",
      description = "Shows the usage and limits of a fleet.",
      footer = {"", "Example:", "  caxton quota get --fleet search"})
  static final class Get extends ClientCommand {
    @Override
    public int run(CaxtonClient client) {
      return show(this, client);
    }
  }

  @Command(
      name = "list",
      description = "Lists all fleets with their usage and limits. For operators.",
      footer = {"", "Example:", "  caxton quota list"})
  static final class ListAll extends ClientCommand {
    @Override
    public int run(CaxtonClient client) {
      ListQuotasResponse all = join(client.quotas().listAllFleets());
      print(
          () -> ProtoJson.of(all),
          () -> all.getFleetsCount() == 0 ? "no fleets" : table(all.getFleetsList()));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "delete",
      description = "Removes all limits of a fleet, and keeps its data. For operators.",
      footer = {"", "Example:", "  caxton quota delete --fleet search"})
  @Destructive
  static final class Delete extends ClientCommand {
    @Override
    public int run(CaxtonClient client) {
      join(client.quotas().delete());
      return show(this, client);
    }
  }

  private static int show(ClientCommand command, CaxtonClient client) {
    FleetUsage usage = ClientCommand.join(client.quotas().get()).getUsage();
    command.print(
        () -> ProtoJson.of(usage),
        () ->
            table(List.of(usage))
                + (usage.getStoredBytes() == 0
                    ? "This fleet has no data. If you expected some, check its name."
                    : ""));
    return ExitCode.OK;
  }

  private static Table table(List<FleetUsage> fleets) {
    Table table =
        new Table("FLEET", ">STORED", ">LIMIT", ">WAITING TASKS", ">LIMIT", ">REQUESTS/S LIMIT");
    for (FleetUsage usage : fleets) {
      Quota quota = usage.getQuota();
      table.row(
          usage.getFleet(),
          Text.bytes(usage.getStoredBytes()),
          limit(quota.getStoredBytes(), Text::bytes),
          Text.count(usage.getWaitingTasks()),
          limit(quota.getWaitingTasks(), Text::count),
          limit(quota.getRequestsPerSecond(), Text::count));
    }
    return table;
  }

  private static String limit(long value, LongFunction<String> format) {
    return value == 0 ? "none" : format.apply(value);
  }
}
