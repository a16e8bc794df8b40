package io.caxton.client.cli.run;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.store.References;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.Page;
import io.caxton.v1.Task;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Names a run on the command line and reads its history. */
final class RunSelector {
  static final Page LARGEST_PAGE = Page.newBuilder().setSize(1_000).build();

  @Parameters(paramLabel = "ID", description = "The task's id.")
  private String id;

  @Option(
      names = "--by-run-id",
      description =
          "Treat ID as a run id, which 'caxton effect list --json' shows. Use this for the run of a"
              + " message.")
  private boolean byRunId;

  GetRunResponse read(CaxtonClient client, GetRunRequest.Builder request) {
    request.setRunId(byRunId ? id : "").setTaskId(byRunId ? "" : id).setPage(LARGEST_PAGE);
    References references = client.references();
    // Only whole values can be decrypted.
    GetRunRequest.Builder sent =
        references.codec().isPresent() ? request.clone().clearResultBytesMax() : request;
    GetRunResponse history = CaxtonException.join(client.runs().getAll(sent.build()));
    if (request.getResultBytesMax() != 0 || references.aboveBytes().isEmpty()) {
      return history;
    }
    GetRunResponse.Builder loaded = history.toBuilder();
    loaded
        .getEntriesBuilderList()
        .forEach(entry -> entry.setResult(references.load(entry.getResult())));
    if (history.getRun().hasTask()) {
      Task.Builder task = loaded.getRunBuilder().getTaskBuilder();
      task.setPayload(references.load(task.getPayload()))
          .setResult(references.load(task.getResult()));
    }
    return loaded.build();
  }
}
