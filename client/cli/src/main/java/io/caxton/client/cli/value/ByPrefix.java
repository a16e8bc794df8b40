package io.caxton.client.cli.value;

import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.console.Range;
import io.caxton.v1.ReadOptions;
import picocli.CommandLine.Option;

/** What the lists of values and conflicts can be told. */
final class ByPrefix {
  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "List only results whose names or ids start with this prefix.")
  private String prefix = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "The maximum number of results to list (default: 1000).")
  private int limit = 1_000;

  @Option(
      names = "--stale",
      description = "Read from any node, even if its state is out of date. Works without a quorum.")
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
