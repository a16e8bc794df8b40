package io.caxton.jepsen.demo.report;

import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import java.io.PrintWriter;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** What every demo is told about its end. */
public final class DemoOutput {
  @Option(
      names = "--keep",
      description = "Keep the nodes' data and all logs, and print their location.")
  private boolean keep;

  @Option(names = "--json", description = "Print the final report as one JSON object, for scripts.")
  private boolean json;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  public boolean keep() {
    return keep;
  }

  public void print(Map<String, Object> object, String text) {
    PrintWriter out = command.commandLine().getOut();
    out.println(json ? Json.of(object) : text);
    out.flush();
  }

  /** Prints the report; gives the exit code. */
  public int end(DemoReport report) {
    print(report.object(), report.text());
    return report.good() ? ExitCode.OK : ExitCode.FAILED;
  }
}
