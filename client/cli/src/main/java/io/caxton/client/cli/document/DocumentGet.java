package io.caxton.client.cli.document;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.StandardOutput;
import io.caxton.client.console.Text;
import io.caxton.v1.Document;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "get",
    description = "Shows a document with its revision and expiry.",
    footer = {
      "",
      "Examples:",
      "  caxton document get users/7/language",
      "  caxton document get cache/report --raw > report.pdf"
    })
final class DocumentGet extends ClientCommand {
  private static final int SHOWN_BYTES_MAX = 4_096;

  @Parameters(index = "0", paramLabel = "KEY", description = "The document's key.")
  private String key;

  @Option(names = "--raw", description = "Print only the exact bytes of the value.")
  private boolean raw;

  @Option(
      names = "--stale",
      description = "Read from any node, even if its state is out of date. Works without a quorum.")
  private boolean stale;

  @Override
  public int run(CaxtonClient client) throws IOException {
    if (raw && connection.json()) {
      throw new CommandFailure(
          ExitCode.USAGE, "--raw contradicts --json", "Remove one of the two options.");
    }
    Document document =
        join(client.documents().get(key, ListOptions.read(stale)))
            .orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "there is no document \"" + key + '"',
                        "Check the key and the fleet. The document may have expired."));
    if (raw) {
      document.getValue().writeTo(new StandardOutput());
    } else {
      print(
          () -> ProtoJson.of(document),
          () ->
              new Sheet()
                  .line("key", key)
                  .line("revision", document.getRevision())
                  .line("updated", Names.wall(document.getUpdatedWallMillis()))
                  .line("expires", expiry(document))
                  .line("value", value(document)));
    }
    return ExitCode.OK;
  }

  static String expiry(Document document) {
    return document.getExpiresWallMillis() == 0
        ? "never"
        : Names.wall(document.getExpiresWallMillis());
  }

  static String value(Document document) {
    ByteString value = document.getValue();
    return value.size() <= SHOWN_BYTES_MAX && value.isValidUtf8()
        ? value.toStringUtf8()
        : "(" + Text.bytes(value.size()) + "; read it with 'get --raw')";
  }
}
