package io.caxton.client.cli.route;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.v1.ExplainRouteRequest;
import io.caxton.v1.ExplainRouteResponse;
import io.caxton.v1.RouteCandidate;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "explain",
    description = "Shows which agent would receive a message sent to a capability, and why.",
    footer = {
      "",
      "Exits with code 0 even if no agent could receive the message.",
      "",
      "Examples:",
      "  caxton route explain ocr",
      "  caxton route explain ocr:2 --conversation case-17 --label zone=a --json"
    })
final class RouteExplain extends ClientCommand {
  @Parameters(
      paramLabel = "CAPABILITY",
      description = "The capability that the message is addressed to, as NAME or NAME:VERSION.")
  private String capability;

  @Option(
      names = "--conversation",
      paramLabel = "ID",
      description =
          "The conversation that the message belongs to. The affinity strategy sends a"
              + " conversation's messages to the same agent.")
  private String conversation = "";

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description =
          "A label that the message requires its recipient to have. Repeat the option to require"
              + " several labels.")
  private Map<String, String> labels = Map.of();

  @Override
  public int run(CaxtonClient client) {
    ExplainRouteResponse explained =
        join(
            client
                .routes()
                .explain(
                    ExplainRouteRequest.newBuilder()
                        .setCapability(capability)
                        .setConversationId(conversation)
                        .addAllToLabels(Names.labels(labels))
                        .setRead(ListOptions.read(false))
                        .build()));
    print(() -> ProtoJson.of(explained), () -> text(explained));
    return ExitCode.OK;
  }

  private static String text(ExplainRouteResponse explained) {
    Table table = new Table("AGENT", "VERDICT", "REASON", ">MESSAGES", "LEASE ENDS", "UNTIL");
    long tick = explained.getInfo().getTickMillis();
    for (RouteCandidate candidate : explained.getCandidatesList()) {
      table.row(
          candidate.getAgentId(),
          Names.of(candidate.getVerdict().getValueDescriptor()),
          candidate.getReason(),
          candidate.getMessages(),
          candidate.getLeaseUntilTick() == 0
              ? ""
              : "in " + Text.millis(Math.max(0, candidate.getLeaseUntilTick() - tick)),
          candidate.getUntil());
    }
    int left = explained.getCandidatesTotal() - explained.getCandidatesCount();
    return new Sheet()
            .line("recipient", goesTo(explained))
            .line("routing", RoutingOptions.text(explained.getRouting()))
            .line("waiting messages", explained.getWaitingMessages())
        + (explained.getCandidatesCount() == 0 ? "" : "\n" + table)
        + (left > 0 ? "… and " + left + " more\n" : "");
  }

  private static String goesTo(ExplainRouteResponse explained) {
    if (!explained.getAgentId().isEmpty()) {
      return explained.getAgentId();
    }
    return "none: "
        + explained.getRefusal()
        + (explained.getMayWait()
            ? " (a message sent with wait_for_provider would wait for an agent)"
            : "");
  }
}
