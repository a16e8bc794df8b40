package io.caxton.state.saga;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.hash.Hash64;
import io.caxton.state.label.Labels;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.order.QueueDefaults;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.QueueStore;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.text.Envelope;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NewSagaStep;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.Saga;
import io.caxton.v1.SagaState;
import io.caxton.v1.SagaStep;
import io.caxton.v1.SagaStepState;
import io.caxton.v1.SubmitSagaRequest;
import io.caxton.v1.SubmitSagaResponse;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Begins a saga, and all queues that it names: later nothing can refuse a step of it. */
final class SubmitSaga {
  private static final int UNFINISHED_MAX = 10_000_000;
  private static final int UNFINISHED_ON_HEAP_MAX = 100_000;

  private final Replica replica;
  private final QueueStore queues;
  private final SagaStore sagas;

  SubmitSaga(Replica replica, QueueStore queues, SagaStore sagas) {
    this.replica = replica;
    this.queues = queues;
    this.sagas = sagas;
  }

  Reply apply(SubmitSagaRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Saga existing = SagaStore.find(fleet, request.getSagaId());
    long hash = contentHash(request);
    if (existing != null) {
      return existing.getContentHash() == hash
          ? reply(existing.getId(), false)
          : Refusals.reply(alreadyExists(existing));
    }
    Set<String> missing = newQueues(request, fleet);
    Optional<Refusal> refusal = check(fleet, missing.size());
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    Fleet into = fleet == null ? replica.fleets().add(request.getFleet()) : fleet;
    missing.forEach(name -> queues.begin(into, name));
    Saga saga = saga(into, request, hash);
    sagas.begin(into, saga);
    return reply(saga.getId(), true);
  }

  /** Sorted: the order in which they begin must be the same everywhere. */
  private static Set<String> newQueues(SubmitSagaRequest request, Fleet fleet) {
    Set<String> names = new TreeSet<>();
    for (NewSagaStep step : request.getStepsList()) {
      names.add(QueueDefaults.nameOf(step.getTask().getQueue()));
      if (!step.getCompensation().getQueue().isEmpty()) {
        names.add(step.getCompensation().getQueue());
      }
    }
    names.removeIf(name -> fleet != null && FleetQueues.of(fleet).contains(name));
    return names;
  }

  private Optional<Refusal> check(Fleet fleet, int missing) {
    if (fleet == null) {
      return replica.checkFleets();
    }
    int max =
        replica.progress().featureLevel() >= FeatureLevel.TABLES
            ? UNFINISHED_MAX
            : UNFINISHED_ON_HEAP_MAX;
    if (fleet.sagas().size() - FleetSagas.of(fleet).finished >= max) {
      return Optional.of(Refusals.limit("unfinished sagas of a fleet", max));
    }
    return missing == 0 ? Optional.empty() : queues.check(fleet, missing - 1);
  }

  private Saga saga(Fleet fleet, SubmitSagaRequest request, long hash) {
    Progress now = replica.progress();
    String id = request.getSagaId().isEmpty() ? "s-" + now.position() : request.getSagaId();
    while (fleet.sagas().contains(id)) {
      id += "x"; // A caller took the very id that was this one's turn.
    }
    Saga.Builder saga =
        Saga.newBuilder()
            .setId(id)
            .setState(SagaState.SAGA_STATE_RUNNING)
            .addAllLabels(Labels.sorted(request.getLabelsList()))
            .setSubmittedPosition(now.position())
            .setSubmittedWallMillis(now.wallMillis())
            .setContentHash(hash);
    for (NewSagaStep given : request.getStepsList()) {
      SagaStep.Builder step =
          SagaStep.newBuilder()
              .setState(SagaStepState.SAGA_STEP_STATE_WAITING)
              .setTask(given.getTask());
      if (given.hasCompensation()) {
        step.setCompensation(given.getCompensation());
      }
      saga.addSteps(step);
    }
    return saga.build();
  }

  /** Of all but its name and the trace that it belongs to. */
  private long contentHash(SubmitSagaRequest request) {
    if (request.getSagaId().isEmpty()) {
      return 0;
    }
    SubmitSagaRequest.Builder content = request.toBuilder().clearCall().clearFleet().clearSagaId();
    for (NewSagaStep.Builder step : content.getStepsBuilderList()) {
      if (replica.progress().hasTraces() && !step.getTask().getTraceparent().isEmpty()) {
        step.getTaskBuilder().clearTraceparent().clearTracestate();
      }
    }
    return Hash64.of(Envelope.identity(content.build()).toByteArray());
  }

  private Reply reply(String sagaId, boolean created) {
    return Reply.newBuilder()
        .setSubmitSaga(
            SubmitSagaResponse.newBuilder()
                .setApplied(replica.applied())
                .setSagaId(sagaId)
                .setCreated(created))
        .build();
  }

  private static Refusal alreadyExists(Saga saga) {
    return Refusals.of(
        ErrorReason.ALREADY_EXISTS,
        "saga \"" + saga.getId() + "\" exists with other content",
        "state",
        saga.getState().name());
  }
}
