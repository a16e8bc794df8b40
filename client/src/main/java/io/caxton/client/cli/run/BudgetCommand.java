package io.caxton.client.cli.run;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Range;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.client.run.Budgets;
import io.caxton.v1.Budget;
import io.caxton.v1.DeleteBudgetResponse;
import io.caxton.v1.ListBudgetsRequest;
import io.caxton.v1.ListBudgetsResponse;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "budget",
    mixinStandardHelpOptions = true,
    description = "Limits what tasks and effects may use.",
    subcommands = {
      BudgetCommand.Put.class,
      BudgetCommand.ListAll.class,
      BudgetCommand.Delete.class
    })
public final class BudgetCommand {
  @Command(
      name = "put",
      description = "Sets a limit; what was spent stays. At the limit work waits.",
      footer = {"", "Example:", "  caxton budget put acme tokens 1000000 --every 1d"})
  static final class Put extends ClientCommand {
    @Parameters(
        index = "0",
        paramLabel = "KEY",
        description = "Whose, such as a tenant or a model.")
    private String key;

    @Parameters(
        index = "1",
        paramLabel = "UNIT",
        description = "Of what, such as calls, tokens or cents.")
    private String unit;

    @Parameters(index = "2", paramLabel = "LIMIT", description = "A whole number.")
    private long limit;

    @Option(
        names = "--every",
        paramLabel = "DURATION",
        converter = DurationConverter.class,
        description = "It begins anew so often, days at midnight UTC (default: never).")
    private Duration period = Duration.ZERO;

    @Override
    public int run(CaxtonClient client) {
      Budget budget =
          join(client.budgets().put(Budgets.charge(key, unit, limit), period)).getBudget();
      print(
          () -> ProtoJson.of(budget),
          () ->
              key
                  + " has spent "
                  + Text.count(budget.getSpent())
                  + " of "
                  + Text.count(limit)
                  + " "
                  + unit);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "list",
      description = "Lists budgets by key and unit.",
      footer = {"", "Example:", "  caxton budget list"})
  static final class ListAll extends ClientCommand {
    @Option(names = "--limit", paramLabel = "N", description = "At most so many (default: 1000).")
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
      Table table = new Table("KEY", "UNIT", ">LIMIT", ">SPENT", ">RESERVED", "ANEW AT");
      all.items()
          .forEach(
              one ->
                  table.row(
                      one.getKey(),
                      one.getUnit(),
                      one.getLimit(),
                      one.getSpent(),
                      one.getReserved(),
                      Names.wall(one.getPeriodEndWallMillis())));
      print(() -> all.object("budgets"), () -> table.isEmpty() ? "no budgets" : table + all.note());
      return ExitCode.OK;
    }
  }

  @Command(
      name = "delete",
      description = "Forgets a budget: work that names it waits until it is put again.",
      footer = {"", "Example:", "  caxton budget delete acme tokens"})
  static final class Delete extends ClientCommand {
    @Parameters(
        index = "0",
        paramLabel = "KEY",
        description = "Whose, such as a tenant or a model.")
    private String key;

    @Parameters(
        index = "1",
        paramLabel = "UNIT",
        description = "Of what, such as calls, tokens or cents.")
    private String unit;

    @Override
    public int run(CaxtonClient client) {
      DeleteBudgetResponse done = join(client.budgets().delete(key, unit));
      print(() -> ProtoJson.of(done), () -> "deleted");
      return ExitCode.OK;
    }
  }
}
