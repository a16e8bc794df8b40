package io.caxton.state.apart;

import io.caxton.state.check.Characters;
import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.Path;
import io.caxton.state.conflict.ConflictStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.journal.JournalAppends;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.value.Stamp;
import io.caxton.state.value.ValueChecks;
import io.caxton.state.value.ValueStore;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.Conflict;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.ResolveConflictRequest;
import io.caxton.v1.ResolveConflictResponse;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/** Decides a conflict, once. */
final class ResolveConflict {
  private static final int BY_BYTES_MAX = 256;

  private final Replica replica;
  private final ValueStore values;
  private final ConflictStore conflicts;
  private final JournalAppends appends;

  ResolveConflict(Replica replica, ValueStore values, ConflictStore conflicts) {
    this.replica = replica;
    this.values = values;
    this.conflicts = conflicts;
    appends = new JournalAppends(replica);
  }

  static void check(Checks checks, ResolveConflictRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    checks.name(Path.ROOT, "id", request.getId(), Characters.ID, CommonChecks.ID_CHARACTERS_MAX);
    checks.range(Path.ROOT, "revision", request.getRevision(), 0, Long.MAX_VALUE);
    switch (request.getDecisionCase()) {
      case SIDE -> checks.range(Path.ROOT, "side", request.getSide(), 1, Integer.MAX_VALUE);
      case TEXT -> checks.textMax(Path.ROOT, "text", request.getText(), ValueChecks.TEXT_BYTES_MAX);
      case DECISION_NOT_SET ->
          checks.fail(Path.ROOT, "decision", "not given", "set either side or text");
    }
    checks.textMax(Path.ROOT, "by", request.getBy(), BY_BYTES_MAX);
  }

  Reply apply(ResolveConflictRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Conflict conflict = conflicts.get(fleet, request.getId());
    if (conflict == null) {
      return Refusals.reply(
          Refusals.notFound("conflict", Fleets.nameOf(request.getFleet()), request.getId()));
    }
    Optional<Refusal> refusal =
        unlessOpen(conflict, request).or(() -> unlessPossible(conflict, request));
    if (refusal.isEmpty() && conflict.hasStep()) {
      refusal = step(fleet, conflict, request);
    } else if (refusal.isEmpty()) {
      field(fleet, conflict, request);
    }
    return refusal
        .map(Refusals::reply)
        .orElseGet(
            () ->
                Reply.newBuilder()
                    .setResolveConflict(
                        ResolveConflictResponse.newBuilder().setApplied(replica.applied()))
                    .build());
  }

  private static Optional<Refusal> unlessOpen(Conflict conflict, ResolveConflictRequest request) {
    if (!conflict.getOpen()) {
      return Optional.of(
          Refusals.of(
              ErrorReason.REVISION_MISMATCH,
              String.format(
                  Locale.ROOT,
                  "conflict \"%s\" was decided before, by %s: %s",
                  conflict.getId(),
                  conflict.getDecidedBy(),
                  Checks.shown(conflict.getDecision())),
              "revision",
              Long.toString(conflict.getRevision())));
    }
    return request.getRevision() == 0
        ? Optional.empty()
        : Refusals.unlessRevision(
            "conflict", conflict.getId(), conflict.getRevision(), request.getRevision());
  }

  private static Optional<Refusal> unlessPossible(
      Conflict conflict, ResolveConflictRequest request) {
    Checks checks = new Checks();
    if (request.hasSide()) {
      checks.range(Path.ROOT, "side", request.getSide(), 1, conflict.getSidesCount());
    } else if (conflict.hasStep()) {
      checks.fail(Path.ROOT, "text", "given", "a step is dropped by side 1, or taken by side 2");
    }
    return checks.refusal();
  }

  private void field(Fleet fleet, Conflict conflict, ResolveConflictRequest request) {
    String text =
        request.hasSide() ? conflict.getSides(request.getSide() - 1).getText() : request.getText();
    conflicts.decide(fleet, conflict, by(request), text);
    values.decide(
        fleet,
        conflict.getSubject(),
        conflict.getField(),
        now().write().toBuilder().setText(text).build());
  }

  private Optional<Refusal> step(Fleet fleet, Conflict conflict, ResolveConflictRequest request) {
    CommitRequest step = conflict.getStep();
    boolean taken = request.getSide() == 2;
    if (taken && step.getEventsCount() > 0) {
      Optional<Refusal> refusal =
          fleet.agents().contains(step.getAgentId())
              ? appends.check(fleet, step.getAgentId(), OptionalLong.empty(), step.getEventsCount())
              : Optional.of(Refusals.notFound("agent", fleet.name(), step.getAgentId()));
      if (refusal.isPresent()) {
        return refusal;
      }
      appends.append(fleet, step.getAgentId(), step.getEventsList());
    }
    if (taken) {
      values.apply(fleet, step.getUpdatesList(), now());
    }
    conflicts.decide(fleet, conflict, by(request), taken ? "taken" : "dropped");
    return Optional.empty();
  }

  private Stamp now() {
    return Stamp.together(replica.progress(), "", 0);
  }

  private String by(ResolveConflictRequest request) {
    return replica.progress().callerOr(request.getBy().isEmpty() ? "a caller" : request.getBy());
  }
}
