package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.v1.AdvanceClockRequest;
import io.caxton.v1.AdvanceClockResponse;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "advance-clock",
    description = "Advances the clock of a server that was started with 'caxton dev --test-mode'.",
    footer = {
      "",
      "Sleeps, timeouts, delays and schedules fire in order. Before each, the command waits until"
          + " connected agents are idle. A server that is not in test mode rejects the request.",
      "",
      "Example:",
      "  caxton cluster advance-clock 30d"
    })
final class ClusterAdvanceClock extends ClientCommand {
  @Parameters(
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "How far to advance, such as 90s or 30d. 0 only waits for agents to be idle.")
  private Duration time;

  @Option(
      names = "--patience",
      paramLabel = "DURATION",
      defaultValue = "10s",
      converter = DurationConverter.class,
      description =
          "How long to wait in real time for a busy agent before advancing without it, at most"
              + " 1h (default: ${DEFAULT-VALUE}).")
  private Duration patience;

  @Option(
      names = "--expire-leases",
      description =
          "Let the skipped time end the leases of agents that were killed or that poll, and of"
              + " tasks whose handlers outlast --patience.")
  private boolean expireLeases;

  @Override
  public int run(CaxtonClient client) {
    AdvanceClockRequest request =
        AdvanceClockRequest.newBuilder()
            .setMillis(time.toMillis())
            .setPatienceMillis(Math.clamp(patience.toMillis(), 1, Integer.MAX_VALUE))
            .setExpireLeases(expireLeases)
            .build();
    AdvanceClockResponse response = join(client.cluster().advanceClock(request));
    print(
        () ->
            Json.object(
                "wall_millis",
                response.getWallMillis(),
                "busy_agents",
                response.getBusyAgentsList()),
        () -> text(response));
    return ExitCode.OK;
  }

  private static String text(AdvanceClockResponse response) {
    String now = "The server's time is now " + Instant.ofEpochMilli(response.getWallMillis()) + ".";
    return response.getBusyAgentsCount() == 0
        ? now
        : now
            + "\nThe clock advanced while these agents were busy: "
            + String.join(", ", response.getBusyAgentsList())
            + ". Raise --patience to wait longer.";
  }
}
