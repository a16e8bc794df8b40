package io.caxton.client.cli.access;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import io.caxton.client.console.Table;
import io.caxton.client.console.WallConverter;
import io.caxton.v1.AuditEntry;
import io.caxton.v1.ListAuditEntriesRequest;
import io.caxton.v1.ListAuditEntriesResponse;
import io.caxton.v1.Page;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "audit",
    mixinStandardHelpOptions = true,
    description = "Shows who approved, changed or deleted what.",
    subcommands = {AuditCommand.ListAll.class})
public final class AuditCommand {
  /** Reads a time, or a duration before now. */
  static final class PastTime implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return text.contains("-")
          ? new WallConverter().convert(text)
          : Math.max(
              1, System.currentTimeMillis() - new DurationConverter().convert(text).toMillis());
    }
  }

  @Command(
      name = "list",
      description =
          "Lists a fleet's approvals and administrative or destructive actions, newest first. An"
              + " operator can add --all-fleets, which includes changes to identities, tokens and"
              + " nodes.",
      footer = {
        "",
        "Examples:",
        "  caxton audit list --fleet billing --action AnswerQuestion --since 7d",
        "  caxton audit list --all-fleets --oldest-first --after-position 1200 --json"
      })
  static final class ListAll extends ClientCommand {
    @Mixin private FleetScope scope;

    @Option(
        names = "--identity",
        paramLabel = "NAME",
        description = "List only the actions of this identity.")
    private String identity = "";

    @Option(
        names = "--action",
        paramLabel = "NAME",
        description = "List only this call, such as AnswerQuestion or PurgeQueue.")
    private String action = "";

    @Option(
        names = "--target",
        paramLabel = "NAME",
        description = "List only actions on the resource with this name or id.")
    private String target = "";

    @Option(
        names = "--since",
        paramLabel = "TIME",
        converter = PastTime.class,
        description =
            "List only actions from this time on, such as 2030-12-24T18:00:00Z, or 2h for two hours"
                + " ago.")
    private long since;

    @Option(
        names = "--until",
        paramLabel = "TIME",
        converter = PastTime.class,
        description = "List only actions before this time, in the format of --since.")
    private long until;

    @Option(
        names = "--after-position",
        paramLabel = "N",
        description = "List only entries after this position, to continue an export.")
    private long afterPosition;

    @Option(names = "--oldest-first", description = "List the oldest entries first.")
    private boolean oldestFirst;

    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "The maximum number of results to list (default: 1000).")
    private int limit = 1_000;

    private boolean recording;

    @Override
    public int run(CaxtonClient client) {
      Range.check("--limit", limit, 1, Integer.MAX_VALUE);
      Pages.Items<AuditEntry> all =
          Pages.all(
              limit,
              page -> read(client, page),
              ListAuditEntriesResponse::getEntriesList,
              ListAuditEntriesResponse::getNextPageToken);
      Map<String, Object> object = all.object("entries");
      object.put("recording", recording);
      String warning =
          recording ? "" : "Access control is off, so anonymous actions are not recorded.";
      print(() -> object, () -> table(all.items()) + all.note() + warning);
      return ExitCode.OK;
    }

    private ListAuditEntriesResponse read(CaxtonClient client, Page page) {
      ListAuditEntriesRequest request =
          ListAuditEntriesRequest.newBuilder()
              .setAllFleets(scope.all())
              .setIdentity(identity)
              .setAction(action)
              .setTarget(target)
              .setSinceWallMillis(since)
              .setUntilWallMillis(until)
              .setAfterPosition(afterPosition)
              .setOldestFirst(oldestFirst)
              .setPage(page)
              .build();
      ListAuditEntriesResponse response = join(client.access().audit(request));
      recording = response.getRecording();
      return response;
    }

    private static String table(List<AuditEntry> entries) {
      Table table =
          new Table(
              ">POSITION", "TIME", "IDENTITY", "ACTION", "FLEET", "TARGET", "RESULT", "DETAILS");
      for (AuditEntry entry : entries) {
        table.row(
            entry.getPosition(),
            Names.wall(entry.getWallMillis()),
            entry.getIdentity().isEmpty() ? "(anonymous)" : entry.getIdentity(),
            entry.getAction(),
            entry.getFleet(),
            entry.getTarget(),
            entry.getErrorValue() == 0 ? "ok" : entry.getError(),
            entry.getDetailsList().stream()
                .map(detail -> detail.getKey() + "=" + detail.getValue())
                .collect(Collectors.joining(" ")));
      }
      return table.isEmpty() ? "no audit entries\n" : table.toString();
    }
  }
}
