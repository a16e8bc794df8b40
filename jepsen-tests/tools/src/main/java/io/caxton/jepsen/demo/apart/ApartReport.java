package io.caxton.jepsen.demo.apart;

import io.caxton.client.cli.cluster.ClusterRecoveries;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Text;
import io.caxton.jepsen.demo.report.DemoReport;
import io.caxton.v1.Incident;
import java.util.List;
import java.util.Map;

/**
 * What the splits have shown.
 *
 * @param healMillis of each round, from the healing until all nodes showed the same
 * @param incidents the cluster's own rows of the last healing
 */
record ApartReport(long seed, List<Long> healMillis, List<Incident> incidents, List<String> faults)
    implements DemoReport {
  @Override
  public boolean good() {
    return faults.isEmpty();
  }

  @Override
  public Map<String, Object> object() {
    return Json.object(
        "good",
        good(),
        "seed",
        seed,
        "rounds",
        healMillis.size(),
        "heal_millis",
        healMillis,
        "incidents",
        incidents.stream().map(ProtoJson::of).toList(),
        "faults",
        faults);
  }

  @Override
  public String text() {
    if (!good()) {
      return "FAILED, with seed " + seed + ":\n  " + String.join("\n  ", faults);
    }
    List<Long> sorted = healMillis.stream().sorted().toList();
    return "%s: every node shows the same 200 messages, each applied exactly once, and the same resolved conflict.%n  time to converge after healing: median %s, maximum %s%n%s"
        .formatted(
            Text.plural(sorted.size(), "network partition"),
            Text.millis((double) sorted.get(sorted.size() / 2)),
            Text.millis((double) sorted.getLast()),
            ClusterRecoveries.text(incidents).stripTrailing());
  }
}
