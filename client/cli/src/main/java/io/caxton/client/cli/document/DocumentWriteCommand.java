package io.caxton.client.cli.document;

import io.caxton.client.CaxtonClient;
import io.caxton.client.DocumentBatch;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Range;
import io.caxton.v1.WriteDocumentsResponse;
import java.io.IOException;
import picocli.CommandLine.Option;

/** A command that writes one batch, optionally fenced by a task. */
abstract class DocumentWriteCommand extends ClientCommand {
  @Option(
      names = "--task",
      paramLabel = "ID",
      description = "Write only while this task is running in the attempt that --fence names.")
  private String task;

  @Option(
      names = "--fence",
      paramLabel = "N",
      description = "The fencing token of the attempt of --task.")
  private Long fence;

  abstract void fill(DocumentBatch batch) throws IOException;

  abstract String describe(WriteDocumentsResponse response);

  @Override
  public final int run(CaxtonClient client) throws IOException {
    requireFor("--task", fence != null, "--fence");
    requireFor("--fence", task != null, "--task");
    DocumentBatch batch =
        task == null ? new DocumentBatch() : new DocumentBatch().fencedBy(task, fence);
    fill(batch);
    WriteDocumentsResponse response = join(client.documents().write(batch));
    print(() -> ProtoJson.of(response), () -> describe(response));
    return ExitCode.OK;
  }

  static long checkedRevision(long revision) {
    Range.check("--if-revision", revision, 0, Long.MAX_VALUE);
    return revision;
  }
}
