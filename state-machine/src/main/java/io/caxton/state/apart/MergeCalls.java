package io.caxton.state.apart;

import io.caxton.state.commit.LateCommit;
import io.caxton.state.conflict.ConflictStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.incident.Healings;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.value.Stamp;
import io.caxton.state.value.ValueChecks;
import io.caxton.state.value.ValueStore;
import io.caxton.state.value.VersionVectors;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.Conflict;
import io.caxton.v1.ConflictKind;
import io.caxton.v1.Dot;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Incident;
import io.caxton.v1.KeptCall;
import io.caxton.v1.KeptStep;
import io.caxton.v1.MergeApart;
import io.caxton.v1.MergeStepsRequest;
import io.caxton.v1.MergedApart;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.SharedUpdate;
import io.caxton.v1.SharedWrite;
import io.caxton.v1.UpdateValuesRequest;
import io.caxton.v1.VersionVector;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Merges a batch of calls that were acknowledged apart, so none of a node is refused. A copy of one
 * is known by its dot, and another try of it by writer and number.
 */
final class MergeCalls {
  /** A node begins one origin for each split. */
  private static final int ORIGINS_MAX = 1_000;

  private record Name(Fleet fleet, String writer, long number) {}

  private final Replica replica;
  private final ValueStore values;
  private final ConflictStore conflicts;
  private final LateCommit commits;
  private final Healings healings;

  MergeCalls(Replica replica, ValueStore values, ConflictStore conflicts, LateCommit commits) {
    this.replica = replica;
    this.values = values;
    this.conflicts = conflicts;
    this.commits = commits;
    healings = new Healings(replica.progress());
  }

  Reply apply(MergeApart batch) {
    Optional<Refusal> refusal =
        batch.getCallsList().stream()
            .filter(call -> !call.hasDot())
            .flatMap(call -> unlessRoom(call.getSteps()).stream())
            .findFirst();
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    if (batch.hasSummedChanges() && !isAllNew(batch)) {
      return Reply.newBuilder().setMergeApart(MergedApart.getDefaultInstance()).build();
    }
    Incident.Builder counts = batch.getReport().toBuilder();
    counts.setUpdates(counts.getUpdates() + batch.getSummedChanges());
    int conflictsBefore = conflicts.raised();
    List<KeptCall> calls = unmerged(batch);
    for (KeptCall call : calls) {
      if (call.hasUpdate()) {
        update(call, counts);
      }
      call.getSteps()
          .getStepsList()
          .forEach(step -> step(fleet(call.getSteps().getFleet()), step, counts));
    }
    values.flush();
    healings.add(counts.setConflicts(conflicts.raised() - conflictsBefore).build());
    return Reply.newBuilder()
        .setMergeApart(MergedApart.newBuilder().setCalls(calls.size()))
        .build();
  }

  /** What an agent brings itself stays in its journal if it is refused. */
  private Optional<Refusal> unlessRoom(MergeStepsRequest steps) {
    Fleet fleet = replica.fleets().get(steps.getFleet());
    return fleet == null
        ? replica.checkFleets()
        : steps.getStepsList().stream()
            .flatMap(step -> values.writers().check(fleet, step.getCommit().getWriter()).stream())
            .findFirst();
  }

  /** Whether each update would count: else sums hold what must not. */
  private boolean isAllNew(MergeApart batch) {
    VersionVector merged = replica.progress().merged();
    Set<Name> names = new HashSet<>();
    for (KeptCall call : batch.getCallsList()) {
      if (VersionVectors.has(merged, call.getDot())) {
        return false;
      }
      merged = VersionVectors.with(merged, call.getDot());
      for (KeptStep step : call.getSteps().getStepsList()) {
        CommitRequest commit = step.getCommit();
        names.add(
            new Name(fleet(call.getSteps().getFleet()), commit.getWriter(), commit.getNumber()));
      }
      UpdateValuesRequest update = call.getUpdate();
      if (!update.getWriter().isEmpty()) {
        Name name = new Name(fleet(update.getFleet()), update.getWriter(), update.getNumber());
        if (!names.add(name) || values.writers().has(name.fleet(), name.writer(), name.number())) {
          return false;
        }
      }
    }
    return true;
  }

  /** In their order; from now on they count as merged. */
  private List<KeptCall> unmerged(MergeApart batch) {
    List<KeptCall> calls = new ArrayList<>();
    for (KeptCall call : batch.getCallsList()) {
      if (!call.hasDot() || takeDot(call.getDot())) {
        calls.add(call);
      }
    }
    return calls;
  }

  /** False if it was merged before. */
  private boolean takeDot(Dot dot) {
    VersionVector merged = replica.progress().merged();
    if (VersionVectors.has(merged, dot)) {
      return false;
    }
    merged = VersionVectors.with(merged, dot);
    replica
        .progress()
        .merged(
            merged.getDotsCount() > ORIGINS_MAX
                ? merged.toBuilder().removeDots(0).build()
                : merged);
    return true;
  }

  private Fleet fleet(String name) {
    return replica.fleets().add(name);
  }

  private void update(KeptCall call, Incident.Builder counts) {
    List<SharedUpdate> updates = call.getUpdate().getUpdatesList();
    Fleet fleet = fleet(call.getUpdate().getFleet());
    Stamp stamp = Stamp.of(call, replica.progress().position());
    if (isFirstTry(fleet, updates, stamp)) {
      values.writers().addFingerprint(fleet, call.getUpdate());
      values.apply(fleet, updates, stamp);
      counts.setUpdates(counts.getUpdates() + ValueChecks.changes(updates));
    }
  }

  private boolean isFirstTry(Fleet fleet, List<SharedUpdate> updates, Stamp stamp) {
    SharedWrite by = stamp.write();
    if (values.writers().has(fleet, by.getWriter(), by.getNumber())) {
      values.repeat(fleet, updates, stamp);
      return false;
    }
    values.writers().add(fleet, by.getWriter(), by.getNumber(), true);
    return true;
  }

  private void step(Fleet fleet, KeptStep kept, Incident.Builder counts) {
    CommitRequest step = kept.getCommit();
    Stamp stamp = Stamp.of(kept, replica.progress().position());
    if (!kept.getMalformed().isEmpty()) {
      if (isFirstTry(fleet, List.of(), stamp)) {
        conflicts.note(fleet, conflict(step, stamp, kept.getMalformed()), "rule", "dropped");
      }
    } else if (isFirstTry(fleet, step.getUpdatesList(), stamp)) {
      Optional<Refusal> refusal = unlessRecent(kept).or(() -> commits.apply(fleet, step, stamp));
      if (refusal.isPresent()) {
        refused(fleet, step, conflict(step, stamp, refusal.get().getMessage()));
      } else {
        counts
            .setSteps(counts.getSteps() + 1)
            .setUpdates(counts.getUpdates() + ValueChecks.changes(step.getUpdatesList()));
      }
    }
  }

  /** One that ends a message or task cannot count twice, however old it is. */
  private Optional<Refusal> unlessRecent(KeptStep kept) {
    return kept.getCommit().getAcksCount() + kept.getCommit().getCompletionsCount() == 0
            && values.writers().mayHaveForgotten(kept.getWallMillis())
        ? Optional.of(
            Refusals.of(
                ErrorReason.SEQUENCE_TOO_OLD,
                "the step is older than 14 days: nobody knows any more whether it counts already"))
        : Optional.empty();
  }

  /** The message or task that such a step did not end goes its own way: nothing is to decide. */
  private void refused(Fleet fleet, CommitRequest step, Conflict conflict) {
    if (step.getCompletionsCount() > 0) {
      conflicts.note(fleet, conflict, "the task's fence", "dropped");
    } else if (step.getAcksCount() > 0) {
      conflicts.note(fleet, conflict, "the inbox", "dropped");
    } else {
      conflicts.raise(fleet, conflict);
    }
  }

  private Conflict conflict(CommitRequest step, Stamp stamp, String cause) {
    Progress progress = replica.progress();
    return Conflict.newBuilder()
        .setId(step.getAgentId() + "/step:" + progress.nextOrder())
        .setKind(ConflictKind.CONFLICT_KIND_STEP)
        .setSubject(step.getAgentId())
        .setCause(cause)
        .addSides(
            Stamp.together(progress, "", 0).write().toBuilder().setText("go on without the step"))
        .addSides(
            stamp.write().toBuilder()
                .setText(
                    String.format(
                        Locale.ROOT,
                        "take its events (%s) and updates (%s)",
                        step.getEventsCount(),
                        ValueChecks.changes(step.getUpdatesList()))))
        .setStep(step)
        .build();
  }
}
