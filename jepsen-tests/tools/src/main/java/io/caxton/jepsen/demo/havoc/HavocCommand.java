package io.caxton.jepsen.demo.havoc;

import io.caxton.client.console.Progress;
import io.caxton.jepsen.demo.report.DemoOutput;
import io.caxton.jepsen.demo.report.DemoReport;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * A command that lets agents work while they and the leaders are killed, and judges the outcome.
 */
public abstract class HavocCommand implements Callable<Integer> {
  private final Bound agentsBound;
  private final Bound rateBound;
  private final Bound secondsBound;

  @Option(
      names = "--agents",
      paramLabel = "N",
      description = "The number of agents (default: ${DEFAULT-VALUE}).")
  private int agents;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "The total number of messages or submissions per second (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "How long to inject failures, in seconds, at least 5 (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "The random seed that selects the failures and their timing (default: random, shown in"
              + " the report).")
  private Long seed;

  @Mixin private DemoOutput output;

  public HavocCommand(Bound agents, Bound rate, Bound seconds) {
    this.agents = agents.usual();
    this.rate = rate.usual();
    this.seconds = seconds.usual();
    this.agentsBound = agents;
    this.rateBound = rate;
    this.secondsBound = seconds;
  }

  public abstract DemoReport run(HavocOptions options, Progress progress)
      throws IOException, InterruptedException;

  private HavocOptions options() {
    agentsBound.check("--agents", agents);
    rateBound.check("--rate", rate);
    secondsBound.check("--seconds", seconds);
    long chosen = seed == null ? ThreadLocalRandom.current().nextInt(1_000_000) : seed;
    return new HavocOptions(agents, seconds, rate, chosen, output.keep());
  }

  @Override
  public final Integer call() throws IOException, InterruptedException {
    HavocOptions options = options();
    DemoReport report;
    long all = (long) options.perSecond() * options.seconds();
    try (Progress progress = Progress.of("acknowledged", all)) {
      report = run(options, progress);
    }
    return output.end(report);
  }
}
