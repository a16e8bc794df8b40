package io.caxton.client.cli.document;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Text;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "purge",
    description = {
      "Permanently deletes all documents whose keys start with a prefix.",
      "Documents are deleted 1,000 at a time. If the command is interrupted, run it again."
    },
    footer = {"", "Example:", "  caxton document purge --prefix chats/7/ --yes"})
@Destructive
final class DocumentPurge extends ClientCommand {
  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Delete the keys that start with this text.")
  private String prefix = "";

  @Option(names = "--all", description = "Delete every document of the fleet.")
  private boolean all;

  @Option(names = "--yes", description = "Confirm the permanent deletion. Required.")
  private boolean yes;

  @Override
  public int run(CaxtonClient client) {
    if (all ? given("--prefix") : prefix.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "give either a non-empty --prefix or --all", "");
    }
    if (!yes) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "purging permanently deletes documents",
          "Check them with 'caxton document list', then add --yes to confirm.");
    }
    long deleted =
        join(all ? client.documents().deleteAll() : client.documents().deletePrefix(prefix));
    print(
        () -> Json.object("deleted", deleted), () -> Text.plural(deleted, "document") + " deleted");
    return ExitCode.OK;
  }
}
