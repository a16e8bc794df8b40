package io.caxton.jepsen.soak;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.CaxtonClient;
import io.caxton.jepsen.Main;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.v1.TaskChange;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("jepsen")
class SoakTest {
  @TempDir Path folder;

  @Test
  @Tag("long")
  void shouldPassAShortSoak() {
    StringWriter output = new StringWriter();

    int code =
        Main.commandLine()
            .setOut(new PrintWriter(output, true))
            .execute(
                "jepsen", "soak", "--duration=30s", "--wave-runs=20", "--json", "--out=" + folder);

    assertThat(code).as("%s", output).isZero();
    assertThat(output.toString())
        .contains("\"passed\"", "signal_waves", "timer_waves", "child_waves", "_kills", "backups");
  }

  @Test
  @Tag("long")
  void shouldFailWhenANodeExits() throws Exception {
    assertThat(verdictAfter(cluster -> cluster.node("n1").kill())).contains("failed: n1 exited");
  }

  @Test
  @Tag("long")
  void shouldFailWhenAnAcceptedRunDisappears() {
    SoakReport report = new SoakReport(new PrintWriter(System.err, true, UTF_8));
    try (TestCluster cluster = new TestCluster(1, folder);
        CaxtonClient client = cluster.start().client()) {
      SoakRuns runs = new SoakRuns(client, new Retries(report), report);
      Job job = new Job("lost", Job.Kind.SIGNAL, 0, 256, 1);

      assertThatThrownBy(
              () -> {
                runs.submit(SoakRuns.WAVE, job);
                runs.changeAll(SoakRuns.WAVE, TaskChange.TASK_CHANGE_PURGE);
                runs.verify(SoakRuns.WAVE, job);
              })
          .isInstanceOf(Violation.class)
          .hasMessageContaining("accepted run lost failed");
    }
  }

  @Test
  void shouldTellGrowthFromFluctuation() {
    List<Usage> earlier = List.of(usage(40, 150), usage(70, 90), usage(110, 270), usage(115, 275));

    assertThat(usage(90, 200).growthSince(earlier)).isEmpty();
    assertThat(usage(120, 200).growthSince(earlier).orElseThrow()).contains("heap use of n1");
    assertThat(usage(90, 280).growthSince(earlier).orElseThrow()).contains("disk use of n1");
  }

  @Test
  void shouldNoticeACorruptInput() {
    Job job = new Job("a", Job.Kind.TIMER, 5, 1_000, 7);

    assertThat(Job.verified(job.input())).contains(job);
    assertThat(Job.verified(job.input().substring(0, 997) + "!")).isEmpty();
    assertThat(Job.verified("")).isEmpty();
  }

  @Test
  void shouldUseTheHeapOfTheComposeFile() {
    Path home = Path.of(System.getProperty("caxton.home"));

    assertThat(home.resolve("raft-server/src/packaging/compose.yaml"))
        .content()
        .contains("mem_limit: 1g");
    assertThat(home.resolve("bin/caxton")).content().contains("memory / nodes / 2 - 32");
    assertThat(SoakNodes.HEAP_FLAGS).contains("-Xmx" + (1024 / 2 - 32) + "m");
  }

  private static Usage usage(long heapMib, long diskMib) {
    return new Usage(Map.of("n1", heapMib), Map.of("n1", diskMib));
  }

  private String verdictAfter(Consumer<TestCluster> fault) throws InterruptedException {
    SoakReport report = new SoakReport(new PrintWriter(System.err, true, UTF_8));
    Soak soak = new Soak(new SoakPlan(Duration.ofMinutes(2), 1, 5, folder), report);
    CompletableFuture<Void> injected =
        CompletableFuture.runAsync(
            () -> {
              Awaitility.await()
                  .atMost(Retries.PATIENCE)
                  .until(() -> report.total(SoakRuns.ACCEPTED) > 0);
              fault.accept(soak.cluster());
            });
    soak.run();
    injected.join();
    return report.text();
  }
}
