package io.caxton.state.saga;

import io.caxton.state.check.Characters;
import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.PageChecks;
import io.caxton.state.check.Path;
import io.caxton.state.task.TaskChecks;
import io.caxton.v1.CancelSagaRequest;
import io.caxton.v1.GetSagaRequest;
import io.caxton.v1.ListSagasRequest;
import io.caxton.v1.NewSagaStep;
import io.caxton.v1.ResolveCompensationRequest;
import io.caxton.v1.SubmitSagaRequest;

/** Requests about sagas and compensations. */
public final class SagaChecks {
  /** Its tasks' ids are longer by a few characters. */
  private static final int ID_CHARACTERS_MAX = 200;

  private static final int STEPS_MAX = 64;

  private SagaChecks() {}

  static void check(Checks checks, SubmitSagaRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    checks.nameOrEmpty(Path.ROOT, "saga_id", request.getSagaId(), Characters.ID, ID_CHARACTERS_MAX);
    CommonChecks.labels(checks, Path.ROOT, request.getLabelsList());
    int steps = request.getStepsCount();
    if (steps < 1 || steps > STEPS_MAX) {
      checks.fail(
          Path.ROOT, "steps", steps + " items long", "it must have 1 to " + STEPS_MAX + " items");
    }
    for (int i = 0; i < steps && !checks.failed(); i++) {
      step(checks, Path.ROOT.in("steps", i), request.getSteps(i));
    }
  }

  private static void step(Checks checks, Path item, NewSagaStep step) {
    Path task = item.in("task");
    if (!step.getTask().getId().isEmpty()) {
      checks.fail(
          task,
          "id",
          Checks.shown(step.getTask().getId()),
          "leave it empty, because the server assigns the ids of a saga's tasks");
    }
    if (step.getTask().hasCompensation()) {
      checks.fail(
          task,
          "compensation",
          "given",
          "set compensation on the saga step, not on the step's task");
    }
    TaskChecks.newTask(checks, task, step.getTask());
    if (step.hasCompensation()) {
      TaskChecks.compensation(checks, item.in("compensation"), step.getCompensation());
    }
  }

  static void check(Checks checks, CancelSagaRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    sagaId(checks, request.getSagaId());
  }

  static void check(Checks checks, ResolveCompensationRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    if (request.getSagaId().isEmpty()) {
      CommonChecks.taskId(checks, Path.ROOT, request.getTaskId());
      checks.range(Path.ROOT, "step", request.getStep(), 0, 0);
    } else {
      sagaId(checks, request.getSagaId());
      checks.range(Path.ROOT, "step", request.getStep(), 1, STEPS_MAX);
      if (!request.getTaskId().isEmpty()) {
        checks.fail(
            Path.ROOT,
            "task_id",
            Checks.shown(request.getTaskId()),
            "set either task_id or saga_id, not both");
      }
    }
    int resolution = request.getResolutionValue();
    if (resolution < 1 || resolution > 2) {
      checks.fail(
          Path.ROOT,
          "resolution",
          Integer.toString(resolution),
          "it must be a Resolution value (1 or 2)");
    }
  }

  public static void check(Checks checks, GetSagaRequest request) {
    PageChecks.reading(checks, request.getFleet(), request.getRead());
    sagaId(checks, request.getSagaId());
  }

  public static void check(Checks checks, ListSagasRequest request) {
    PageChecks.reading(checks, request.getFleet(), request.getRead());
    PageChecks.known(
        checks, Path.ROOT, "states", request.getStatesList(), request.getStatesValueList());
    CommonChecks.labels(checks, Path.ROOT, request.getLabelsList());
    checks.nameOrEmpty(
        Path.ROOT, "id_prefix", request.getIdPrefix(), Characters.ID, ID_CHARACTERS_MAX);
    PageChecks.page(checks, request.getPage());
  }

  private static void sagaId(Checks checks, String sagaId) {
    checks.name(Path.ROOT, "saga_id", sagaId, Characters.ID, ID_CHARACTERS_MAX);
  }
}
