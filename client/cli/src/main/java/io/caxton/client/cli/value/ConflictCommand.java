package io.caxton.client.cli.value;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.client.value.Decision;
import io.caxton.v1.Conflict;
import io.caxton.v1.ListConflictsRequest;
import io.caxton.v1.ListConflictsResponse;
import io.caxton.v1.SharedWrite;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "conflict",
    mixinStandardHelpOptions = true,
    description = {
      "Shows and resolves conflicting writes that were made during a network partition.",
      "A conflict arises when changes to a shared value or to an agent's state cannot be merged"
          + " automatically after the partition heals."
    },
    subcommands = {
      ConflictCommand.ListAll.class,
      ConflictCommand.Show.class,
      ConflictCommand.Resolve.class
    })
public final class ConflictCommand {
  @Command(
      name = "list",
      description = "Lists unresolved conflicts, oldest first.",
      footer = {"", "Example:", "  caxton conflict list --all"})
  static final class ListAll extends ClientCommand {
    @Mixin private ByPrefix options;

    @Option(
        names = "--all",
        description = "Include conflicts that were resolved in the last 7 days.")
    private boolean decided;

    @Override
    public int run(CaxtonClient client) {
      ListConflictsRequest.Builder request =
          ListConflictsRequest.newBuilder()
              .setIdPrefix(options.prefix())
              .setAll(decided)
              .setRead(options.read());
      Pages.Items<Conflict> all =
          Pages.all(
              options.limit(),
              page -> join(client.conflicts().list(request.setPage(page).build())),
              ListConflictsResponse::getConflictsList,
              ListConflictsResponse::getNextPageToken);
      Table table = new Table("ID", "CHANGED", "STATE", "SIDES");
      for (Conflict one : all.items()) {
        table.row(
            one.getId(),
            Names.wall(one.getWallMillis()),
            ValueText.state(one),
            one.getSidesList().stream()
                .map(SharedWrite::getText)
                .collect(Collectors.joining(" | ")));
      }
      print(
          () -> all.object("conflicts"),
          () -> table.isEmpty() ? "no conflicts" : table + all.note());
      return ExitCode.OK;
    }
  }

  @Command(
      name = "show",
      description = "Shows the competing writes (sides) of a conflict and where each was made.",
      footer = {"", "Example:", "  caxton conflict show stock/owner"})
  static final class Show extends ClientCommand {
    @Parameters(
        paramLabel = "ID",
        description = "The conflict's id, as shown by 'caxton conflict list'.")
    private String id;

    @Override
    public int run(CaxtonClient client) {
      Conflict conflict = join(client.conflicts().get(id, ListOptions.read(false))).getConflict();
      print(() -> ProtoJson.of(conflict), () -> text(conflict));
      return ExitCode.OK;
    }

    private static String text(Conflict conflict) {
      Table sides = new Table("SIDE", "WHEN", "BY", "WHAT");
      for (int i = 0; i < conflict.getSidesCount(); i++) {
        SharedWrite side = conflict.getSides(i);
        sides.row(i + 1, Names.wall(side.getWallMillis()), ValueText.origin(side), side.getText());
      }
      StringBuilder text =
          new StringBuilder(
              Text.oneLine(ValueText.line(conflict))
                  + "\n"
                  + Text.oneLine(conflict.getCause())
                  + "\n");
      text.append(sides.isEmpty() ? "" : sides);
      conflict
          .getStep()
          .getEventsList()
          .forEach(
              event ->
                  text.append("event: ")
                      .append(Text.oneLine(event.getBody().toStringUtf8()))
                      .append('\n'));
      return text
          + (conflict.getOpen()
              ? "To resolve: caxton conflict resolve " + conflict.getId() + " --side N"
              : "");
    }
  }

  @Command(
      name = "resolve",
      description = {
        "Resolves a conflict by choosing one of the competing writes or a new value.",
        "Give either --side or --text. Only the first resolution of a conflict is accepted."
      },
      footer = {
        "",
        "Examples:",
        "  caxton conflict resolve stock/owner --side 2",
        "  caxton conflict resolve stock/owner --text both"
      })
  @Destructive
  static final class Resolve extends ClientCommand {
    @Parameters(
        paramLabel = "ID",
        description = "The conflict's id, as shown by 'caxton conflict list'.")
    private String id;

    @Option(
        names = "--side",
        paramLabel = "N",
        description =
            "Keep the write with this number, as shown by 'caxton conflict show'. For a step that"
                + " an agent recorded during a partition, 1 discards the step and 2 applies it.")
    private Optional<Integer> side = Optional.empty();

    @Option(
        names = "--text",
        paramLabel = "TEXT",
        description =
            "Set the conflicting field to this text instead of choosing one of the writes.")
    private Optional<String> text = Optional.empty();

    @Option(
        names = "--by",
        paramLabel = "NAME",
        description =
            "The name to record as the author of the resolution (default: your user name).")
    private String by = System.getProperty("user.name");

    @Override
    public int run(CaxtonClient client) {
      if (side.isPresent() == text.isPresent()) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "give either --side or --text, but not both",
            "'caxton conflict show "
                + Text.oneLine(id)
                + "' lists the competing writes with their side numbers.");
      }
      Decision decision =
          side.isPresent() ? new Decision.Side(side.get()) : new Decision.Text(text.get());
      join(client.conflicts().resolve(Conflict.newBuilder().setId(id).build(), decision, by));
      Conflict decided = join(client.conflicts().get(id, ListOptions.read(false))).getConflict();
      print(() -> ProtoJson.of(decided), () -> Text.oneLine(ValueText.line(decided)));
      return ExitCode.OK;
    }
  }
}
