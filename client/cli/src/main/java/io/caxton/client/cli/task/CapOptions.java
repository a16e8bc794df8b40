package io.caxton.client.cli.task;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.SpendingCap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The spending caps of a new task. */
final class CapOptions {
  @Option(
      names = "--cap",
      paramLabel = "UNIT=N",
      description =
          "Limit what the task and all its descendants are charged, such as tokens=100000. Work"
              + " that does not fit fails. Repeat the option for up to 8 units.")
  private Map<String, Long> limits = Map.of();

  @Option(
      names = "--cap-ask",
      paramLabel = "WHO",
      description = "At a cap, ask this person or role for more instead of failing.")
  private String to;

  @Option(
      names = "--cap-approver",
      paramLabel = "NAME",
      description = "At a cap, ask for more, and let only this identity answer. Can be repeated.")
  private List<String> approvers = List.of();

  List<SpendingCap> caps() {
    SpendingCap.Builder cap = SpendingCap.newBuilder();
    if (to != null || !approvers.isEmpty()) {
      if (limits.isEmpty()) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "--cap-ask and --cap-approver need --cap",
            "Add a limit, such as --cap tokens=100000.");
      }
      cap.getAskBuilder().setTo(to == null ? "" : to).addAllApprovers(approvers);
    }
    return limits.entrySet().stream()
        .map(limit -> cap.setUnit(limit.getKey()).setAmount(limit.getValue()).build())
        .toList();
  }
}
