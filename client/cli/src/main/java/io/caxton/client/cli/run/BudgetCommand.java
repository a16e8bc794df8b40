package io.caxton.client.cli.run;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Resets;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Range;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.client.run.Budgets;
import io.caxton.v1.Budget;
import io.caxton.v1.CalendarPeriod;
import io.caxton.v1.DeleteBudgetResponse;
import io.caxton.v1.ListBudgetsRequest;
import io.caxton.v1.ListBudgetsResponse;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.PutBudgetResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "budget",
    mixinStandardHelpOptions = true,
    description = {
      "Manages budgets, which limit spending such as LLM tokens across all agents.",
      "Tasks and effects (recorded external calls) reserve an amount from a budget before they"
          + " start, and wait if too little remains."
    },
    subcommands = {
      BudgetCommand.Put.class,
      BudgetCommand.ListAll.class,
      BudgetCommand.Delete.class
    })
public final class BudgetCommand {
  @Command(
      name = "put",
      description = {
        "Creates a budget, or replaces its limit and reset period.",
        "The amount already spent is kept. Work that would exceed the limit waits until enough of"
            + " the budget is available."
      },
      footer = {
        "",
        "Examples:",
        "  caxton budget put acme tokens 1000000 --every 1d",
        "  caxton budget put acme cents 50000 --every month --zone Europe/Berlin"
      })
  static final class Put extends ClientCommand {
    private static final long LIMIT_MAX = 1_000_000_000_000_000L;

    @Parameters(
        index = "0",
        paramLabel = "KEY",
        description = "The budget's key: a name that you choose, such as a tenant or a model.")
    private String key;

    @Parameters(
        index = "1",
        paramLabel = "UNIT",
        description = "The unit that the budget counts, such as calls, tokens or cents.")
    private String unit;

    @Parameters(
        index = "2",
        paramLabel = "LIMIT",
        description =
            "The maximum number of units to spend between resets, as an integer from 0 to 10^15.")
    private long limit;

    @Option(
        names = "--every",
        paramLabel = "PERIOD",
        converter = BudgetPeriod.Converter.class,
        description =
            "When the spent amount resets (default: never). 'day', 'week' (from Monday) and 'month'"
                + " follow the calendar in --zone. A duration such as 1h or 7d has a fixed length"
                + " and counts from 1970-01-01 UTC.")
    private PutBudgetRequest period;

    @Option(
        names = "--zone",
        paramLabel = "ZONE",
        description =
            "The time zone of a day, week or month, such as Europe/Berlin (default: UTC).")
    private String zone;

    @Override
    public int run(CaxtonClient client) {
      Range.check("LIMIT", limit, 0, LIMIT_MAX);
      PutBudgetRequest.Builder request =
          period == null ? PutBudgetRequest.newBuilder() : period.toBuilder();
      if (zone != null) {
        if (request.getCalendar() == CalendarPeriod.CALENDAR_PERIOD_UNSPECIFIED) {
          throw new CommandFailure(
              ExitCode.USAGE, "--zone needs --every day, --every week or --every month", "");
        }
        request.setZone(zone);
      }
      PutBudgetResponse response =
          join(client.budgets().put(request.setLimit(Budgets.charge(key, unit, limit)).build()));
      Budget budget = response.getBudget();
      Resets resets = omitted(response);
      String next = BudgetPeriod.nextReset(budget);
      print(
          () -> resets.object(budget),
          () ->
              "%s has spent %s of %s %s; resets %s%s%s"
                  .formatted(
                      key,
                      Text.count(budget.getSpent()),
                      Text.count(limit),
                      unit,
                      BudgetPeriod.describe(budget),
                      next.isEmpty() ? "" : ", next at " + next,
                      resets.text(
                          "A put replaces all settings. Repeat --every and --zone to keep them.")));
      return ExitCode.OK;
    }

    /** The previous settings that were lost because their options were omitted. */
    private Resets omitted(PutBudgetResponse response) {
      Budget previous = response.getPrevious();
      Budget.Builder lost = Budget.newBuilder();
      if (period == null) {
        lost.setPeriodMillis(previous.getPeriodMillis()).setCalendar(previous.getCalendar());
      }
      if (zone == null && !previous.getZone().equals("UTC")) {
        lost.setZone(previous.getZone());
      }
      return new Resets(lost.build(), Budget.getDefaultInstance());
    }
  }

  @Command(
      name = "list",
      description = "Lists budgets with their limits and usage, sorted by key and unit.",
      footer = {"", "Example:", "  caxton budget list"})
  static final class ListAll extends ClientCommand {
    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "The maximum number of results to list (default: 1000).")
    private int limit = 1_000;

    @Override
    public int run(CaxtonClient client) {
      Range.check("--limit", limit, 1, Integer.MAX_VALUE);
      Pages.Items<Budget> all =
          Pages.all(
              limit,
              page ->
                  join(
                      client.budgets().list(ListBudgetsRequest.newBuilder().setPage(page).build())),
              ListBudgetsResponse::getBudgetsList,
              ListBudgetsResponse::getNextPageToken);
      Table table =
          new Table("KEY", "UNIT", ">LIMIT", ">SPENT", ">RESERVED", "NEXT RESET", "RESETS");
      all.items()
          .forEach(
              one ->
                  table.row(
                      one.getKey(),
                      one.getUnit(),
                      one.getLimit(),
                      one.getSpent(),
                      one.getReserved(),
                      BudgetPeriod.nextReset(one),
                      BudgetPeriod.describe(one)));
      print(() -> all.object("budgets"), () -> table.isEmpty() ? "no budgets" : table + all.note());
      return ExitCode.OK;
    }
  }

  @Command(
      name = "delete",
      description = {
        "Deletes a budget.",
        "Work that is charged to a deleted budget waits until the budget is created again. A budget"
            + " cannot be deleted while part of it is reserved."
      },
      footer = {"", "Example:", "  caxton budget delete acme tokens"})
  @Destructive
  static final class Delete extends ClientCommand {
    @Parameters(
        index = "0",
        paramLabel = "KEY",
        description = "The budget's key: a name that you choose, such as a tenant or a model.")
    private String key;

    @Parameters(
        index = "1",
        paramLabel = "UNIT",
        description = "The unit that the budget counts, such as calls, tokens or cents.")
    private String unit;

    @Override
    public int run(CaxtonClient client) {
      DeleteBudgetResponse done = join(client.budgets().delete(key, unit));
      print(() -> ProtoJson.of(done), () -> "deleted");
      return ExitCode.OK;
    }
  }
}
