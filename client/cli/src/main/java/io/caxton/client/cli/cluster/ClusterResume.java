package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.RestoreTerms;
import io.caxton.v1.ResumeClusterRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "resume",
    description = "Lets a cluster that was restored with --paused hand out tasks and messages.",
    footer = {
      "",
      "Runs and queues that were paused separately stay paused.",
      "",
      "Example:",
      "  caxton cluster resume"
    })
final class ClusterResume extends ClientCommand {
  @Option(
      names = "--end-unknown-effects",
      description =
          "Also end the --unknown-effects of the restore. Use this once the restored runs have"
              + " caught up.")
  private boolean endUnknown;

  @Override
  public int run(CaxtonClient client) {
    RestoreTerms terms =
        join(client
                .cluster()
                .resume(ResumeClusterRequest.newBuilder().setEndUnknownEffects(endUnknown).build()))
            .getTerms();
    print(
        () -> ProtoJson.of(terms),
        () ->
            "The cluster is handing out work."
                + (terms.getUnknownEffects()
                    ? " Effects of the restored runs count as unknown until you add"
                        + " --end-unknown-effects."
                    : ""));
    return ExitCode.OK;
  }
}
