package io.caxton.client.cli.agent;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.Agent;
import io.caxton.v1.ReleaseQuarantineRequest.Action;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "release",
    description = {
      "Releases an agent from quarantine so that it can recover again.",
      "An agent is quarantined when it crashes repeatedly while replaying the same journal event."
          + " 'caxton agent explain' identifies the event."
    },
    footer = {
      "",
      "  retry           Replay the event again, after you have fixed the agent.",
      "  skip            Omit the event from all future replays.",
      "  park            Omit the event, but keep it for inspection.",
      "  restore-before  Skip the newest checkpoint and replay from the previous one.",
      "",
      "Example:",
      "  caxton agent release worker-1 --by park"
    })
final class AgentRelease extends ClientCommand {
  /** What to do about the event. */
  enum Way {
    RETRY(Action.ACTION_RETRY),
    SKIP(Action.ACTION_SKIP),
    PARK(Action.ACTION_PARK),
    RESTORE_BEFORE(Action.ACTION_RESTORE_BEFORE);

    private final Action action;

    Way(Action action) {
      this.action = action;
    }

    /** As it is typed. */
    @Override
    public String toString() {
      return name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
    }
  }

  @Parameters(paramLabel = "ID", description = "The agent's id.")
  private String id;

  @Option(
      names = "--by",
      paramLabel = "ACTION",
      required = true,
      description = "How to handle the event that crashed the agent: ${COMPLETION-CANDIDATES}.")
  private Way way;

  @Override
  public int run(CaxtonClient client) {
    Agent agent = join(client.recoveries().release(id, way.action));
    print(
        () -> ProtoJson.of(agent),
        () ->
            new Sheet()
                .line("id", agent.getId())
                .line("state", Names.of(agent.getState()))
                .line("epoch", agent.getEpoch()));
    return ExitCode.OK;
  }
}
