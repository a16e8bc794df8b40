package io.caxton.jepsen.demo.agents;

import io.caxton.client.console.Progress;
import io.caxton.jepsen.demo.havoc.Bound;
import io.caxton.jepsen.demo.havoc.HavocCommand;
import io.caxton.jepsen.demo.havoc.HavocOptions;
import io.caxton.jepsen.demo.report.DemoReport;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
    name = "agents",
    mixinStandardHelpOptions = true,
    description = {
      "Checks that stateful agents apply every message exactly once despite crashes.",
      "While messages are sent, the demo kills agent processes and leaders with SIGKILL. It also"
          + " pauses agent processes and resumes them after replacements have started. Each agent's"
          + " final state must reflect every acknowledged message once, in order."
    },
    footer = {
      "",
      "The demo runs three temporary nodes and one process per 40 agents. --agents accepts 1 to"
          + " 1000, --rate 1 to 10000 messages per second, and --seconds 5 to 86400.",
      "Exits with code 1 if an agent's state is wrong, a message was lost or applied twice, or a"
          + " resumed process failed to exit after being replaced.",
      "",
      "Example:",
      "  caxton demo agents --agents 200 --seconds 120 --seed 7 --json"
    })
public final class AgentsCommand extends HavocCommand {
  AgentsCommand() {
    super(new Bound(200, 1, 1_000), new Bound(100, 1, 10_000), new Bound(120, 5, 86_400));
  }

  @Override
  public DemoReport run(HavocOptions options, Progress progress)
      throws IOException, InterruptedException {
    return AgentsRun.run(options, progress);
  }
}
