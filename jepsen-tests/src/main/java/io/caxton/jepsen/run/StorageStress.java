package io.caxton.jepsen.run;

import io.caxton.client.console.Json;
import io.caxton.jepsen.checker.Verdict;
import io.caxton.jepsen.node.TestBed;
import io.caxton.jepsen.node.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Makes faults strike during flushes and compactions, and checks that both took place. */
final class StorageStress {
  private static final int SNAPSHOT_LOG_BYTES = 4_096;
  private static final int FLUSHES_MIN = 10;

  private StorageStress() {}

  static void configure(TestBed bed) {
    // Released builds reject a threshold this low.
    bed.nodes().stream()
        .filter(node -> node.build().isEmpty())
        .forEach(node -> node.set("snapshot-log-bytes", SNAPSHOT_LOG_BYTES));
  }

  /** Reads the logs, because a restart resets the metrics. */
  static Verdict check(TestBed bed) {
    Map<String, Object> facts = new LinkedHashMap<>();
    for (TestNode node : bed.nodes()) {
      long flushes = count(node, " is durable after ");
      long compactions = count(node, " rows into packs-");
      if (flushes < FLUSHES_MIN || compactions == 0) {
        return Check.unknown(
            "%s had only %d flushes and %d compactions".formatted(node.id(), flushes, compactions));
      }
      facts.put(node.id(), Json.object("flushes", flushes, "compactions", compactions));
    }
    return Check.valid(facts);
  }

  private static long count(TestNode node, String words) {
    try {
      return NodeLogs.readAll(node.log()).stream().filter(line -> line.contains(words)).count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
