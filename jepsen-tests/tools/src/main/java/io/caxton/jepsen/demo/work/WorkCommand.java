package io.caxton.jepsen.demo.work;

import io.caxton.client.console.Progress;
import io.caxton.jepsen.demo.havoc.Bound;
import io.caxton.jepsen.demo.havoc.HavocCommand;
import io.caxton.jepsen.demo.havoc.HavocOptions;
import io.caxton.jepsen.demo.report.DemoReport;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
    name = "work",
    mixinStandardHelpOptions = true,
    description = {
      "Checks the guarantees of tasks and sagas while agents and leaders crash.",
      "The demo kills agent processes and leaders with SIGKILL. It also pauses agent processes and"
          + " resumes them after replacements have started. It checks that no task is lost or"
          + " finishes twice, that fencing tokens increase, that tasks with the same ordering key"
          + " run one at a time, and that failed or cancelled sagas are compensated in reverse"
          + " order."
    },
    footer = {
      "",
      "The demo runs three temporary nodes and one process per agent. --agents accepts 1 to 50,"
          + " --rate 1 to 200 submissions per second, and --seconds 5 to 3600. Some tasks and saga"
          + " steps fail deliberately, a few of them permanently.",
      "The demo also scrapes each node's metrics every second and requires caxton_stuck_tasks to be"
          + " 0.",
      "Exits with code 1 if a check fails, or a resumed process failed to exit after being"
          + " replaced.",
      "",
      "Example:",
      "  caxton demo work --agents 12 --seconds 300 --seed 7 --json"
    })
public final class WorkCommand extends HavocCommand {
  WorkCommand() {
    // An hour: every change is remembered until the end.
    super(new Bound(12, 1, 50), new Bound(40, 1, 200), new Bound(300, 5, 3_600));
  }

  @Override
  public DemoReport run(HavocOptions options, Progress progress)
      throws IOException, InterruptedException {
    return WorkRun.run(options, progress);
  }
}
