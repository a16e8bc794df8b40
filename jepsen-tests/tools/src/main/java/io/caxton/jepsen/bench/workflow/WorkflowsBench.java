package io.caxton.jepsen.bench.workflow;

import io.caxton.client.cluster.TemporaryCluster;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.jepsen.bench.run.Bench;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.sequential.SequentialCaller;
import io.caxton.jepsen.bench.sequential.SequentialLoad;
import io.caxton.jepsen.bench.sequential.SystemComparison;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "workflows",
    description = {
      "Compares durable workflows with Restate and DBOS.",
      "Each caller submits a workflow, waits for its result and verifies it. The systems run in"
          + " turn, and each starts once for all its cases. The default run takes about 6 minutes."
    },
    footer = {
      "",
      "Restate and DBOS are installed with npm on first use. They need Node.js 26, and DBOS needs"
          + " PostgreSQL. Ratios compare systems with the same number of nodes. Exits with code 1"
          + " if a workflow fails or returns a wrong result.",
      "",
      "Restate asks GitHub for its latest release at start, even with telemetry off.",
      "",
      "Examples:",
      "  caxton bench workflows",
      "  caxton bench workflows --systems caxton --steps 1,9 --api step,effect",
      "  caxton bench workflows --systems caxton,restate --restate-partitions 1,3",
      "  caxton bench workflows --systems caxton,restate --shapes child,signal,sleep,fanout,slow",
      "  caxton bench workflows --full --json"
    })
public final class WorkflowsBench extends Bench {
  enum SystemName {
    CAXTON,
    RESTATE,
    CAXTON1,
    DBOS
  }

  @Option(
      names = "--systems",
      paramLabel = "NAME",
      split = ",",
      defaultValue = "caxton,restate,caxton1,dbos",
      description =
          "The systems to measure, in order. --nodes applies to restate and caxton; caxton1 and"
              + " dbos have one node (default: ${DEFAULT-VALUE}).")
  private List<SystemName> systems;

  @Option(
      names = "--access-control",
      description =
          "Turn on Caxton's access control, with a token each for the callers and the Java worker.")
  private boolean accessControl;

  @Option(
      names = "--labelled",
      description = "Give each Caxton workflow a customer label and a unique label to index.")
  private boolean labelled;

  @Mixin private WorkflowMatrix matrix;
  @Mixin private SequentialLoad load;
  @Mixin private RivalPrograms programs;
  @Mixin private WorkerSdk sdk;

  private final SystemComparison comparison = new SystemComparison();

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.checkOwnCluster();
    matrix.check();
    load.check();
    if (accessControl && !sdk.isJava()) {
      throw new CommandFailure(
          ExitCode.USAGE, "--access-control measures only the Java worker", "Omit --sdk.");
    }
    sdk.install(programs);
    if (systems.contains(SystemName.DBOS) && matrix.hasSteps()) {
      DbosSystem.install(programs);
    }
    if (systems.contains(SystemName.RESTATE)) {
      RestateSystem.install(programs);
    }
    for (SystemName system : systems) {
      say("starting " + system.name().toLowerCase(Locale.ROOT));
      switch (system) {
        case CAXTON -> onCaxton(options.nodes);
        case RESTATE -> onRestate();
        case CAXTON1 -> onCaxton(1);
        case DBOS -> onDbos();
      }
    }
    return comparison.print(this, "workflows", List.of());
  }

  private void onCaxton(int nodes) throws IOException, InterruptedException {
    try (BenchHome home = BenchHome.open(options, nodes);
        CaxtonSystem caxton = new CaxtonSystem(home, sdk, programs, accessControl, labelled)) {
      Map<Boolean, List<WorkflowCase>> cases =
          matrix.caxtonCases(nodes).stream()
              .collect(Collectors.partitioningBy(work -> work.shape() == WorkflowShape.RECOVERY));
      measure(SystemComparison.CAXTON, nodes, caxton, cases.get(false));
      for (WorkflowCase work : cases.get(true)) {
        say("running " + work.steps() + " turns before killing the worker");
        comparison.addRecovery(nodes, caxton.recover(work, options.payloadBytes));
      }
    }
  }

  private void onRestate() throws IOException, InterruptedException {
    for (int partitions : matrix.restatePartitions()) {
      try (TemporaryCluster place = options.placeForRival()) {
        measure(
            "restate",
            options.nodes,
            new RestateSystem(programs, sdk, place, options.nodes, partitions),
            matrix.rivalCases());
      }
    }
  }

  private void onDbos() throws IOException, InterruptedException {
    List<WorkflowCase> cases =
        matrix.rivalCases().stream().filter(work -> work.shape() == WorkflowShape.STEPS).toList();
    if (cases.size() < matrix.rivalCases().size()) {
      say("dbos is measured only with the shape 'steps'");
    }
    if (cases.isEmpty()) {
      return;
    }
    try (TemporaryCluster place = options.placeForRival();
        DbosSystem dbos = new DbosSystem(programs, place)) {
      measure("dbos", 1, dbos, cases);
    }
  }

  private void measure(String name, int nodes, WorkflowSystem system, List<WorkflowCase> cases)
      throws IOException, InterruptedException {
    say("measuring " + name + " for at least " + load.secondsFor(cases.size()) + " s");
    for (int i = 0; i < cases.size(); i++) {
      WorkflowCase work = cases.get(i);
      Map<String, Object> workload =
          Json.object(
              "nodes",
              nodes,
              "shape",
              work.shape().name().toLowerCase(Locale.ROOT),
              "steps",
              work.steps(),
              "result_bytes",
              work.resultBytes(),
              "callers",
              work.callers());
      Map<String, Object> variant = system.prepare(work);
      say(
          "case %d of %d: %s %s"
              .formatted(
                  i + 1,
                  cases.size(),
                  SystemComparison.describe(workload),
                  SystemComparison.describe(variant)));
      List<SequentialCaller> callers = new ArrayList<>();
      while (callers.size() < work.callers()) {
        callers.add(
            new WorkflowCaller(work, options.payloadBytes, system.connect(work, callers.size())));
      }
      comparison.add(
          name,
          workload,
          variant,
          load.run(
              callers,
              i == 0,
              work.shape() != WorkflowShape.STEPS,
              system.serverPids(),
              List.of(system.workerPid())));
    }
  }
}
