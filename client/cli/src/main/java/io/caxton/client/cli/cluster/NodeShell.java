package io.caxton.client.cli.cluster;

import io.caxton.v1.NodeAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** An operator's shell command for one node, which it finds in $NODE and $HOST. */
public final class NodeShell {
  private NodeShell() {}

  /** Empty if it ended well within the time; else what to tell. */
  public static Optional<String> run(String command, NodeAddress node, Duration atMost)
      throws IOException, InterruptedException {
    // Standard output is for the result alone.
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", "exec >&2; " + command)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    shell.environment().put("NODE", node.getNodeId());
    shell.environment().put("HOST", node.getClientAddress().replaceAll(":[0-9]+$|[\\[\\]]", ""));
    Process process = shell.start();
    process.getOutputStream().close();
    String which = "the command for " + node.getNodeId();
    if (!process.waitFor(atMost.toMillis(), TimeUnit.MILLISECONDS)) {
      return Optional.of(which + " timed out and is still running as process " + process.pid());
    }
    return process.exitValue() == 0
        ? Optional.empty()
        : Optional.of(which + " exited with code " + process.exitValue());
  }
}
