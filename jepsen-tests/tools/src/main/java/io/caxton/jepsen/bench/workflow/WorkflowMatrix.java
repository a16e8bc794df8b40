package io.caxton.jepsen.bench.workflow;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that select the cases. An empty list stands for the default. */
final class WorkflowMatrix {
  @Option(
      names = "--full",
      description = "Run the full matrix, which takes about an hour. Other options can narrow it.")
  private boolean full;

  @Option(
      names = "--shapes",
      paramLabel = "NAME",
      split = ",",
      description =
          "What the workflows do: steps; child, signal or sleep (500 turns of an 8 KiB step and"
              + " that wait); fanout (1,000 children); slow (2,000 callers, steps of two seconds);"
              + " or recovery (3,000 turns and a killed worker). The other options change these"
              + " sizes (default: steps).")
  private List<WorkflowShape> shapes = List.of(WorkflowShape.STEPS);

  @Option(
      names = "--steps",
      paramLabel = "N",
      split = ",",
      description = "The numbers of steps, turns or children (default: 3; with --full: 3,1,9).")
  private List<Integer> steps = List.of();

  @Option(
      names = "--result-bytes",
      paramLabel = "N",
      split = ",",
      description =
          "The sizes of each step's result. --payload-bytes sets only the size of the input"
              + " (default: 256; with --full: 256,8192).")
  private List<Integer> resultBytes = List.of();

  @Option(
      names = "--callers",
      paramLabel = "N",
      split = ",",
      description = "The numbers of concurrent callers (default: 64,1).")
  private List<Integer> callers = List.of();

  @Option(
      names = "--worker-connections",
      paramLabel = "N",
      split = ",",
      description =
          "The numbers of clients in Caxton's worker process (default: 1; with --full: 1,32).")
  private List<Integer> workerConnections = List.of();

  @Option(
      names = "--api",
      paramLabel = "NAME",
      split = ",",
      description =
          "How Caxton records a step: step or effect (default: step, and effect for the first case"
              + " on several nodes; with --full: step,effect).")
  private List<WorkflowCase.Api> apis = List.of();

  @Option(
      names = "--restate-partitions",
      paramLabel = "N",
      split = ",",
      description =
          "Restate's partition counts. Each starts a new cluster, and ratios use the fastest"
              + " (default: 1; with --full: 1,3,24).")
  private List<Integer> partitions = List.of();

  void check() {
    for (WorkflowShape shape : shapes) {
      steps.forEach(value -> Range.check("--steps", value, 1, shape.stepsMax()));
    }
    if (apis.contains(WorkflowCase.Api.EFFECT) && !hasSteps()) {
      throw new CommandFailure(
          ExitCode.USAGE, "--api effect applies only to the shape 'steps'", "Add it to --shapes.");
    }
    resultBytes.forEach(value -> Range.check("--result-bytes", value, 1, 65_536));
    callers.forEach(value -> Range.check("--callers", value, 1, 5_000));
    workerConnections.forEach(value -> Range.check("--worker-connections", value, 1, 256));
    partitions.forEach(value -> Range.check("--restate-partitions", value, 1, 256));
  }

  boolean hasSteps() {
    return shapes.contains(WorkflowShape.STEPS);
  }

  List<Integer> restatePartitions() {
    return selected(partitions, List.of(1, 3, 24));
  }

  List<WorkflowCase> rivalCases() {
    return product().stream()
        .filter(work -> work.shape() != WorkflowShape.RECOVERY)
        .map(WorkflowCase::forRival)
        .distinct()
        .toList();
  }

  List<WorkflowCase> caxtonCases(int nodes) {
    List<WorkflowCase> cases = product();
    if (!full && apis.isEmpty() && nodes > 1 && shapes.getFirst() == WorkflowShape.STEPS) {
      WorkflowCase first = cases.getFirst();
      cases.add(
          1,
          new WorkflowCase(
              first.shape(),
              first.steps(),
              first.resultBytes(),
              first.callers(),
              WorkflowCase.Api.EFFECT,
              first.workerConnections()));
    }
    return cases;
  }

  private List<WorkflowCase> product() {
    List<WorkflowCase> cases = new ArrayList<>();
    shapes.forEach(shape -> cases.addAll(product(shape)));
    return cases;
  }

  /**
   * Large results come last by default, so that their stored data does not slow the other cases.
   */
  private List<WorkflowCase> product(WorkflowShape shape) {
    boolean plain = shape == WorkflowShape.STEPS;
    List<Integer> usualCallers = plain ? List.of(shape.callers, 1) : List.of(shape.callers);
    List<WorkflowCase.Api> used =
        plain ? selected(apis, List.of(WorkflowCase.Api.values())) : List.of(WorkflowCase.Api.STEP);
    List<WorkflowCase> cases = new ArrayList<>();
    for (int bytes :
        selected(
            resultBytes, plain ? List.of(shape.resultBytes, 8_192) : List.of(shape.resultBytes))) {
      for (int stepCount :
          selected(steps, plain ? List.of(shape.steps, 1, 9) : List.of(shape.steps))) {
        for (int callerCount : callers.isEmpty() ? usualCallers : callers) {
          for (int connections : selected(workerConnections, List.of(1, 32))) {
            used.forEach(
                api ->
                    cases.add(
                        new WorkflowCase(shape, stepCount, bytes, callerCount, api, connections)));
          }
        }
      }
    }
    return cases;
  }

  private <T> List<T> selected(List<T> given, List<T> all) {
    if (!given.isEmpty()) {
      return given;
    }
    return full ? all : all.subList(0, 1);
  }
}
