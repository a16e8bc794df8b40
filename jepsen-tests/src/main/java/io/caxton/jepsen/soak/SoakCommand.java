package io.caxton.jepsen.soak;

import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Parses the options of the soak test and prints its verdict. */
@Command(
    name = "soak",
    mixinStandardHelpOptions = true,
    description = {
      "Runs three nodes under a mixed load and node kills for a long time.",
      "It checks that no node exits unless it is killed, that heap and disk use level off, and that"
          + " every accepted run ends with the right result."
    },
    footer = {
      "",
      "Exits with code 0 if the test passed, 1 if it failed, and 2 if the result is inconclusive or"
          + " the command line is wrong.",
      "",
      "Examples:",
      "  caxton jepsen soak",
      "  caxton jepsen soak --duration 2m --wave-runs 50 --seed 7 --json"
    })
public final class SoakCommand implements Callable<Integer> {
  private static final int WAVE_RUNS_MAX = 1_000;

  @Spec private CommandSpec spec;

  @Option(
      names = "--duration",
      paramLabel = "DURATION",
      defaultValue = "1h",
      converter = DurationConverter.class,
      description =
          "How long to run (default: 1h). The test always completes one mass wake-up of each kind,"
              + " which can take longer.")
  private Duration duration;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "The seed for inputs and kills (default: random).")
  private Optional<Long> seed;

  @Option(
      names = "--wave-runs",
      paramLabel = "N",
      defaultValue = "1000",
      description =
          "The number of runs with 500 KB inputs in each mass wake-up, 1 to 1000 (default: 1000).")
  private int waveRuns;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "A new or empty directory for logs, data and the verdict (default: one in"
              + " target/jepsen).")
  private Optional<Path> out;

  @Option(names = "--json", description = "Print one JSON object, for scripts.")
  private boolean json;

  @Override
  public Integer call() throws IOException, InterruptedException {
    SoakPlan plan = plan();
    SoakReport report = new SoakReport(spec.commandLine().getErr());
    report.progress("seed " + plan.seed() + ", files in " + plan.folder());
    new Soak(plan, report).run();
    String result = Json.of(report.toMap(plan));
    Files.writeString(plan.folder().resolve("verdict.json"), result + "\n");
    spec.commandLine().getOut().println(json ? result : report.text());
    return report.exitCode();
  }

  private SoakPlan plan() {
    CommandLine parent = spec.commandLine().getParent();
    if (parent != null && !parent.getParseResult().matchedOptions().isEmpty()) {
      throw usage("options before 'soak' do not apply to it; write its options after 'soak'");
    }
    if (duration.toSeconds() < 10) {
      throw usage("--duration is " + duration.toMillis() + "ms; use at least 10s");
    }
    if (waveRuns < 1 || waveRuns > WAVE_RUNS_MAX) {
      throw usage("--wave-runs is " + waveRuns + "; use a value from 1 to " + WAVE_RUNS_MAX);
    }
    long chosen = seed.orElseGet(() -> ThreadLocalRandom.current().nextLong(1_000_000));
    String home = System.getenv().getOrDefault("CAXTON_HOME", ".");
    Path folder =
        out.orElse(
            Path.of(home, "target", "jepsen", "soak-" + chosen + "-" + System.currentTimeMillis()));
    try (Stream<Path> files = Files.list(Files.createDirectories(folder))) {
      if (files.findAny().isPresent()) {
        throw usage("--out " + folder + " is not empty; choose a new directory");
      }
    } catch (IOException e) {
      throw usage("--out " + folder + " cannot be used (" + e + "); choose another directory");
    }
    return new SoakPlan(duration, chosen, waveRuns, folder.toAbsolutePath());
  }

  private ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
