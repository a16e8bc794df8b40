package io.caxton.client.cli.value;

import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.console.Range;
import io.caxton.v1.ReadOptions;
import picocli.CommandLine.Option;

/** What the lists of values and conflicts can be told. */
final class ByPrefix {
  @Option(names = "--prefix", paramLabel = "TEXT", description = "Only those that begin so.")
  private String prefix = "";

  @Option(names = "--limit", paramLabel = "N", description = "At most so many (default: 1000).")
  private int limit = 1_000;

  @Option(
      names = "--stale",
      description = "Take any node's state, however old; works without a quorum.")
  private boolean stale;

  String prefix() {
    return prefix;
  }

  int limit() {
    Range.check("--limit", limit, 1, Integer.MAX_VALUE);
    return limit;
  }

  ReadOptions read() {
    return ListOptions.read(stale);
  }
}
