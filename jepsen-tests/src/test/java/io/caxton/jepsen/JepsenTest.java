package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.disk.LoopDisk.FileSystem;
import io.caxton.jepsen.host.Tools;
import io.caxton.jepsen.run.JepsenRun;
import io.caxton.jepsen.run.RunConfig;
import io.caxton.jepsen.run.RunResult;
import io.caxton.jepsen.run.Workloads;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Short runs from the Jepsen campaign. */
@Tag("jepsen")
@Tag("slow")
class JepsenTest {
  private static final int SECONDS = 20;

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  @Tag("long")
  void shouldStayLinearizableUnderMixedFaults() throws InterruptedException {
    ownHosts();
    assertValid("register", List.of("kill", "pause", "partition", "clock"), 3, false);
  }

  @Test
  @Tag("long")
  void shouldLoseNothingAcknowledgedWhenPowerFails() throws InterruptedException {
    ownHosts();
    assertValid("set", List.of("power-loss"), 3, false);
  }

  @Test
  @Tag("long")
  void shouldServeInTheMajorityOfFiveRefuseInTheMinorityAndAgreeSoonAfterHealing()
      throws InterruptedException {
    ownHosts();
    assertValid("register", List.of("split"), 5, false);
  }

  @Test
  @Tag("long")
  void shouldKeepDocumentsLinearizable() throws InterruptedException {
    assertValid("documents", List.of("kill", "pause", "partition"), 3, true);
  }

  @Test
  void shouldGrantNothingTwiceBehindProxies() throws InterruptedException {
    assertValid("tasks", List.of("kill", "pause", "partition"), 3, true);
  }

  @Test
  @Tag("long")
  void shouldMergeOnceWhatAnIslandTookThoughItLosesPower() throws InterruptedException {
    ownHosts();
    RunResult result = assertValid("apart", List.of("island"), 3, false);

    assertThat(result.toMap().toString()).containsPattern("kept_apart=[1-9]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tasks", "keys", "runs", "conversation", "documents"})
  @Tag("long")
  void shouldSurvivePowerLossDuringConstantFlushingAndCompaction(String workload)
      throws InterruptedException {
    ownHosts();
    RunResult result =
        ConclusiveRun.of(number -> run(workload, List.of("power-loss"), 3, false, true, number));
    assertThat(result.toMap().toString()).containsPattern("flushes=[1-9]\\d+, compactions=[1-9]");
  }

  /** From the build that was released to this one, back, and forth again, as operators do it. */
  @ParameterizedTest
  @ValueSource(strings = {"upgrade", "upgrade-1a072859", "upgrade-7c72a15c"})
  @Tag("long")
  @Timeout(value = 25, unit = TimeUnit.MINUTES)
  void shouldServeAndAgreeWhileNodesAreUpgradedOneByOne(String nemesis)
      throws InterruptedException {
    Needs.programs("tar", "xz");
    assertValid("tasks", List.of(nemesis), 3, true);
  }

  private static void ownHosts() {
    Needs.root();
    if (!Tools.areUsable()) {
      Needs.skip("these packages are not installed: " + String.join(" ", Tools.missing()));
    }
  }

  private RunResult assertValid(String workload, List<String> nemeses, int nodes, boolean plain)
      throws InterruptedException {
    Needs.linux("proxies that identify a caller through /proc");
    return ConclusiveRun.of(number -> run(workload, nemeses, nodes, plain, false, number));
  }

  private RunResult run(
      String workload,
      List<String> nemeses,
      int nodes,
      boolean plain,
      boolean storageStress,
      int number)
      throws InterruptedException {
    long seed = clusters.random().nextInt(1_000_000);
    RunConfig config =
        new RunConfig(
            workload,
            nemeses,
            SECONDS,
            seed,
            nodes,
            0,
            clusters.folder().resolve("run-" + number),
            Optional.empty(),
            plain,
            true,
            storageStress,
            FileSystem.XFS);
    System.out.println(config.again());
    return JepsenRun.run(config, Workloads.named(workload).orElseThrow());
  }
}
