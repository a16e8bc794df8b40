package io.caxton.jepsen.soak;

import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.Worker;
import io.caxton.jepsen.host.Shell;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** One soak test: waves of mass wake-ups over a steady load. It stops at the first violation. */
final class Soak {
  /** Compaction can lag on a busy machine, but a leak remains however often it is measured. */
  private static final int FINAL_MEASUREMENTS_MAX = 10;

  private final SoakPlan plan;
  private final SoakReport report;
  private final Retries retries;
  private final SoakNodes nodes;
  private final Path backups;

  Soak(SoakPlan plan, SoakReport report) {
    this.plan = plan;
    this.report = report;
    retries = new Retries(report);
    nodes = new SoakNodes(plan.folder(), report);
    backups = plan.folder().resolve("backups");
  }

  TestCluster cluster() {
    return nodes.cluster();
  }

  void run() throws InterruptedException {
    try (nodes;
        CaxtonClient client = cluster().start().client(builder -> builder.environment(Map.of()))) {
      load(client);
    } catch (ExecutionException e) {
      report.failed(e.getCause());
    } catch (RuntimeException | AssertionError e) {
      report.failed(e);
    }
    if (report.exitCode() == 0) {
      Stream.concat(Stream.of(backups), cluster().nodes().stream().map(TestNode::dataDir))
          .forEach(folder -> Shell.run("rm", "-rf", "--", folder.toString()));
    }
  }

  private void load(CaxtonClient client) throws InterruptedException, ExecutionException {
    SoakRuns runs = new SoakRuns(client, retries, report);
    BackupLoad backup = new BackupLoad(backups, cluster().clientAddresses(), report);
    Worker worker = runs.startWorker();
    try (worker;
        ConsoleLoad console = new ConsoleLoad(cluster().nodes(), report);
        Activities activities = new Activities(plan.seed(), report)) {
      activities.repeat("steady_batches", Duration.ofSeconds(1), runs::steadyBatch);
      activities.repeat(
          "document_changes", Duration.ofMillis(500), new DocumentLoad(client, retries)::changeOne);
      activities.repeat("console_refreshes", Duration.ofMillis(700), console::refresh);
      activities.repeat(
          "backups", plan.period().dividedBy(2).plusSeconds(30), random -> backup.takeOne());
      activities.repeat(
          "restarts",
          plan.period().dividedBy(2).plusSeconds(30),
          random -> nodes.killOne(client, random));
      watch(
          activities.lead(
              random -> {
                runWaves(client, new WakeupWaves(plan, client, runs, retries, report));
                requireLevelUsage(client);
                activities.finish();
                runs.requireAllAccountedFor();
              }));
    }
    if (report.total(ConsoleLoad.ANSWERED) == 0) {
      throw new Violation("no console request succeeded");
    }
  }

  private void watch(CompletableFuture<Void> outcome)
      throws InterruptedException, ExecutionException {
    for (int seconds = 1; !outcome.isDone(); seconds++) {
      Thread.sleep(1_000);
      nodes.requireNoExit();
      if (seconds % 60 == 0) {
        report.progress(
            report.total(SoakRuns.ACCEPTED)
                + " runs accepted, "
                + report.total(SoakRuns.VERIFIED)
                + " verified");
      }
    }
    outcome.get();
  }

  private void runWaves(CaxtonClient client, WakeupWaves waves) throws Exception {
    long end = report.elapsed().plus(plan.duration()).toMillis();
    while (report.elapsed().toMillis() < end || !waves.hasCoveredEveryKind()) {
      long next = Math.min(end, report.elapsed().plus(plan.period()).toMillis());
      waves.next();
      report.measured(nodes.measure(client, retries));
      Thread.sleep(Math.max(0, next - report.elapsed().toMillis()));
    }
  }

  private void requireLevelUsage(CaxtonClient client) throws Exception {
    List<Usage> afterWaves = report.usage();
    for (int i = 1; ; i++) {
      Optional<String> growth = report.usage().getLast().growthSince(afterWaves);
      if (growth.isEmpty()) {
        return;
      }
      if (i == FINAL_MEASUREMENTS_MAX) {
        throw new Violation(growth.get());
      }
      report.measured(nodes.measure(client, retries));
    }
  }
}
