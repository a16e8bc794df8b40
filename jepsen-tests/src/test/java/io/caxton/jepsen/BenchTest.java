package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Benchmarks at their smallest: they run, and all that they count is stored. */
@Tag("tools")
@Tag("long")
class BenchTest {
  private static JsonObject bench(String line) {
    return JsonParser.parseString(
            Cli.run(("bench " + line + " --nodes=1 --json").split(" ")).succeeded().output())
        .getAsJsonObject();
  }

  @Test
  void shouldMeasureAStart() {
    Needs.linux("processor times from /proc");
    JsonObject report = bench("start --rate=100 --seconds=2 --idle-seconds=1");

    assertThat(report.get("stored").getAsLong()).isPositive();
    assertThat(report.getAsJsonObject("cold").get("server_cores").getAsDouble()).isPositive();
  }

  @Test
  void shouldMeasureGrowthAndABurst() {
    JsonObject report =
        bench("growth --agents=20 --conversations=10 --tasks=2000 --burst=1000 --seconds=1");

    assertThat(report.get("burst_messages").getAsLong()).isPositive();
    assertThat(report.get("submits_stored").getAsLong()).isEqualTo(2_000);
    assertThat(report.get("failed").getAsLong()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "tasks --size=5000 --ordering-keys=20 --margin-seconds=5, burst_elections",
    "large-runs --size=100, resume_max_millis",
    "small-runs --size=1000 --compare-tenth, restart_ratio",
    "conversations --size=2000 --payload-bytes=1024, remaining_state_bytes",
    "documents --size=2500, remaining_state_bytes"
  })
  void shouldDrainEverythingAfterAKill(String scenario, String figure) {
    Needs.linux("CPU times from /proc");
    JsonObject report = bench("capacity " + scenario + " --set=snapshot-log-bytes=262144");

    assertThat(report.get("drain_micros_each").getAsDouble()).isPositive();
    assertThat(report.keySet()).contains(figure);
    assertThat(report.get("targets_missed").toString()).doesNotContain("remaining_state_bytes");
  }

  @Test
  @Tag("long")
  void shouldKeepEveryKeyedStateExactThroughKills() {
    Needs.linux("CPU times from /proc");
    assertThat(bench("capacity keyed-agents --size=2000").get("kills").getAsLong()).isEqualTo(4);
  }
}
