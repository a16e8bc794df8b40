package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Benchmarks at their smallest: they run, and all that they count is stored. */
@Tag("tools")
@Tag("long")
class BenchTest {
  private static JsonObject bench(String line, String... more) {
    String[] words = ("bench " + line + " --nodes=1 --json").split(" ");
    return JsonParser.parseString(
            Cli.run(Stream.concat(Stream.of(words), Stream.of(more)).toArray(String[]::new))
                .succeeded()
                .output())
        .getAsJsonObject();
  }

  @Test
  void shouldMeasureWorkflowsWithBothApis() {
    JsonObject report =
        sequential(
            "workflows --systems=caxton --api=step,effect --callers=4 --worker-connections=2"
                + " --steps=9 --result-bytes=8192");

    assertThat(report.getAsJsonArray("results")).hasSize(2);
  }

  @Test
  void shouldCompareWorkflowsWithDbos() {
    Needs.programs("npm", "pg_config");
    Path tools = Path.of(System.getProperty("caxton.home"), "target/test-tools");
    Path node = tools.resolve("node/bin/node");
    if (!Files.isExecutable(node)) {
      Needs.skip("Node.js 26 is not installed: run bin/test --install --long");
    }

    JsonObject report =
        sequential(
            "workflows --systems=caxton,dbos --callers=4",
            "--nodejs=" + node,
            "--cache-dir=" + tools.resolve("rivals"));

    assertThat(report.getAsJsonArray("ratios"))
        .extracting(ratio -> ratio.getAsJsonObject().get("system").getAsString())
        .containsExactly("caxton/dbos");
  }

  @Test
  void shouldCompareHttpWritesWithEtcd() {
    Needs.programs("etcd");

    assertThat(sequential("http --connections=4").getAsJsonArray("ratios")).hasSize(2);
  }

  private static JsonObject sequential(String line, String... more) {
    JsonObject report = bench(line + " --warmup-seconds=0 --settle-seconds=0 --seconds=1", more);
    assertThat(report.get("verified").getAsLong()).isPositive();
    return report;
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
  void shouldVerifyAndTimeEachFilter() {
    assertThat(bench("capacity search --size=3000").get("flushed_until_millis").getAsDouble())
        .isPositive();
  }

  @Test
  @Tag("long")
  void shouldKeepEveryKeyedStateExactThroughKills() {
    Needs.linux("CPU times from /proc");
    assertThat(bench("capacity keyed-agents --size=2000").get("kills").getAsLong()).isEqualTo(4);
  }
}
