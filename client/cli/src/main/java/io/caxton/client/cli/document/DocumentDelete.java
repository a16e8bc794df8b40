package io.caxton.client.cli.document;

import io.caxton.client.DocumentBatch;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.console.Text;
import io.caxton.v1.WriteDocumentsResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "delete",
    description = {
      "Deletes documents by key, atomically.",
      "A key without a document is not an error. To delete by prefix, use 'caxton document purge'."
    },
    footer = {"", "Example:", "  caxton document delete users/7/language"})
@Destructive
final class DocumentDelete extends DocumentWriteCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "KEY",
      description = "The keys of up to 1,000 documents.")
  private List<String> keys;

  @Option(
      names = "--if-revision",
      paramLabel = "N",
      description = "Fail unless each document has this revision.")
  private Long revision;

  @Override
  void fill(DocumentBatch batch) {
    keys.forEach(batch::delete);
    if (revision != null) {
      keys.forEach(key -> batch.ifRevision(key, checkedRevision(revision)));
    }
  }

  @Override
  String describe(WriteDocumentsResponse response) {
    return Text.plural(response.getDeleted(), "document") + " deleted";
  }
}
