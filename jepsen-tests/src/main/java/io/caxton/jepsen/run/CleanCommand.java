package io.caxton.jepsen.run;

import io.caxton.jepsen.host.CleanupLog;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(
    name = "clean",
    mixinStandardHelpOptions = true,
    description =
        "Removes the processes, network namespaces, mounts and disk images left by killed test"
            + " runs.")
final class CleanCommand implements Callable<Integer> {
  @Override
  public Integer call() {
    List<String> swept = CleanupLog.sweep();
    System.out.println(
        swept.isEmpty()
            ? "nothing was left"
            : "removed what " + String.join(", ", swept) + " left");
    return 0;
  }
}
