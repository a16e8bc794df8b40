package io.caxton.client.cli.call;

import io.caxton.client.cli.text.Names;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.Label;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.ReadOptions.Consistency;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** What every list can be told. */
public final class ListOptions {
  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "1000",
      description = "The maximum number of results to list (default: ${DEFAULT-VALUE}).")
  private int limit;

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description =
          "List only results with this label. Repeat the option to require several labels.")
  private Map<String, String> labels = Map.of();

  @Option(
      names = "--stale",
      description = "Read from any node, even if its state is out of date. Works without a quorum.")
  private boolean stale;

  public int limit() {
    if (limit < 1) {
      throw new CommandFailure(ExitCode.USAGE, "--limit is " + limit + ", must be at least 1", "");
    }
    return limit;
  }

  public List<Label> labels() {
    return Names.labels(labels);
  }

  public ReadOptions read() {
    return read(stale);
  }

  public static ReadOptions read(boolean stale) {
    return ReadOptions.newBuilder()
        .setConsistency(stale ? Consistency.STALE : Consistency.LINEARIZABLE)
        .build();
  }
}
