package io.caxton.client.cli.document;

import io.caxton.client.DocumentBatch;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.WriteDocumentsResponse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "write",
    description = {
      "Puts and deletes several documents atomically, if all conditions hold.",
      "Repeat an option for each key. In KEY=VALUE and KEY=N, the key ends at the first equals"
          + " sign."
    },
    footer = {
      "",
      "Example:",
      "  caxton document write --delete drafts/7 --put final/7=text --if-absent final/7"
    })
@Destructive
final class DocumentBatchCommand extends DocumentWriteCommand {
  @Option(
      names = "--put",
      paramLabel = "KEY=VALUE",
      description = "Create or replace this document.")
  private Map<String, String> puts = Map.of();

  @Option(
      names = "--delete",
      paramLabel = "KEY",
      description = "Delete this document if it exists.")
  private List<String> deletes = List.of();

  @Option(
      names = "--if-revision",
      paramLabel = "KEY=N",
      description = "Fail unless this document has revision N.")
  private Map<String, Long> revisions = Map.of();

  @Option(names = "--if-absent", paramLabel = "KEY", description = "Fail if this document exists.")
  private List<String> absent = List.of();

  @Override
  void fill(DocumentBatch batch) {
    if (puts.isEmpty() && deletes.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE, "there is nothing to write", "Add --put or --delete.");
    }
    if (!Collections.disjoint(puts.keySet(), deletes)
        || !Collections.disjoint(revisions.keySet(), absent)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "two options contradict each other for the same key",
          "Give each key at most one change and one condition.");
    }
    puts.forEach(batch::put);
    deletes.forEach(batch::delete);
    revisions.forEach((key, revision) -> batch.ifRevision(key, checkedRevision(revision)));
    absent.forEach(batch::ifAbsent);
  }

  @Override
  String describe(WriteDocumentsResponse response) {
    return "revision %s: %s put, %s deleted"
        .formatted(response.getRevision(), puts.size(), response.getDeleted());
  }
}
