package io.caxton.client.cli.document;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import io.caxton.client.console.Table;
import io.caxton.v1.Document;
import io.caxton.v1.ListDocumentsRequest;
import io.caxton.v1.ListDocumentsResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "list",
    description = "Lists documents in the order of their keys.",
    footer = {
      "",
      "Example:",
      "  caxton document list --prefix chats/7/ --descending --limit 10 --values"
    })
final class DocumentList extends ClientCommand {
  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "List only keys that start with this text.")
  private String prefix = "";

  @Option(
      names = "--start-key",
      paramLabel = "KEY",
      description = "List only this key and higher ones.")
  private String start = "";

  @Option(names = "--end-key", paramLabel = "KEY", description = "List only keys below this one.")
  private String end = "";

  @Option(names = "--descending", description = "Start at the highest key.")
  private boolean descending;

  @Option(names = "--values", description = "Include the values.")
  private boolean values;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "The maximum number of results to list (default: 1000).")
  private int limit = 1_000;

  @Option(
      names = "--stale",
      description = "Read from any node, even if its state is out of date. Works without a quorum.")
  private boolean stale;

  @Override
  public int run(CaxtonClient client) {
    Range.check("--limit", limit, 1, Integer.MAX_VALUE);
    ListDocumentsRequest.Builder request =
        ListDocumentsRequest.newBuilder()
            .setPrefix(prefix)
            .setStartKey(start)
            .setEndKey(end)
            .setDescending(descending)
            .setKeysOnly(!values)
            .setRead(ListOptions.read(stale));
    Pages.Items<Document> all =
        Pages.all(
            limit,
            page -> join(client.documents().list(request.setPage(page).build())),
            ListDocumentsResponse::getDocumentsList,
            ListDocumentsResponse::getNextPageToken);
    print(
        () -> all.object("documents"),
        () -> all.items().isEmpty() ? "no documents" : table(all.items()) + all.note());
    return ExitCode.OK;
  }

  private Table table(List<Document> documents) {
    Table table = new Table("KEY", ">REVISION", ">BYTES", "EXPIRES", values ? "VALUE" : "");
    for (Document one : documents) {
      table.row(
          one.getKey(),
          one.getRevision(),
          one.getValueBytes(),
          DocumentGet.expiry(one),
          DocumentGet.value(one));
    }
    return table;
  }
}
