package io.caxton.state.run;

import io.caxton.state.budget.BudgetStore;
import io.caxton.state.budget.Reservation;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.index.RowKeys;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.table.IndexKey;
import io.caxton.state.table.TableView;
import io.caxton.v1.Agent;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.Charge;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.EntryKind;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Refusal;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.StoredJob;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Intents and results of calls. A try begins only for who knows of all tries before it. */
final class EffectStore {
  private final Replica replica;
  private final BudgetStore budgets;
  final IndexedRows<RecordedEffect> rows;
  private final CallMeasures measures;

  EffectStore(Replica replica, BudgetStore budgets) {
    this.replica = replica;
    this.budgets = budgets;
    rows =
        new IndexedRows<>(replica, FleetTable.EFFECTS, row -> id(row.getRunId(), row.getIndex()));
    measures = new CallMeasures(replica);
    replica
        .backlog()
        .on(
            StoredJob.Kind.KIND_ABANDON_INTENTS,
            (fleet, runId, position) ->
                abandonIntents(fleet, runId, Long.parseLong(position), true));
  }

  static String id(String runId, int index) {
    return runId + ' ' + index;
  }

  /** The effects inside which this key is nested, without their results and outermost first. */
  List<RecordedEffect> enclosing(Fleet fleet, String runId, String key) {
    return IntStream.range(0, key.length())
        .filter(i -> key.charAt(i) == '/')
        .mapToObj(i -> find(fleet, runId, key.substring(0, i)))
        .filter(Objects::nonNull)
        .map(EffectStore::withoutResult)
        .toList();
  }

  /**
   * Reads only the effects whose {@link HistoryKeys#effect} keys match, and omits their results.
   */
  Stream<RecordedEffect> matching(Fleet fleet, String runId, Predicate<byte[]> matches) {
    TableView<RecordedEffect> view = fleet.table(FleetTable.EFFECTS).freeze();
    byte[] prefix = RowKeys.ownedBy(runId).build();
    return view.keys(prefix, prefix, IndexKey.after(prefix), false)
        .filter(matches)
        .map(
            key -> withoutResult(replica.work().read(view.get(id(runId, HistoryKeys.index(key))))));
  }

  static RecordedEffect withoutResult(RecordedEffect effect) {
    return effect.toBuilder().clearResult().build();
  }

  RecordedEffect find(Fleet fleet, String runId, String key) {
    return replica.work().read(rows.first(fleet, HistoryKeys.effect(runId, key)));
  }

  boolean exists(Fleet fleet, String runId, String key) {
    replica.work().add(WaitEvaluation.LOOKUP_BYTES);
    return fleet.table(FleetTable.EFFECTS).range(HistoryKeys.effect(runId, key).build()).firstKey()
        != null;
  }

  private static RecordedEffect.Builder withOrigin(RunItem item) {
    RecordedEffect.Builder entry = RecordedEffect.newBuilder();
    return item.hasOrigin() ? entry.setOrigin(item.getOrigin()) : entry;
  }

  /** A framework's call has no turn, and each of its tries may react to other failures. */
  private static RecordedEffect.Builder withOuterTurn(RecordedEffect effect, RunItem item) {
    RecordedEffect.Builder entry = effect.toBuilder();
    if (effect.hasOrigin()
        && item.hasOrigin()
        && effect.getOrigin().getTurn() == 0
        && item.getOrigin().getTurn() == 0) {
      entry.getOriginBuilder().setOuterTurn(item.getOrigin().getOuterTurn());
    }
    return entry;
  }

  private int nextOutcome(StoredRun.Builder run) {
    return replica.progress().hasSafeguards()
        ? run.setOutcomes(run.getOutcomes() + 1).getOutcomes()
        : 0;
  }

  /** A new entry. It takes its place in the run when it is stored with {@link #put}. */
  RecordedEffect.Builder next(StoredRun.Builder run, Agent agent, RunItem item) {
    return withOrigin(item)
        .setRunId(run.getId())
        .setKey(item.getKey())
        .setIndex(run.getEffects())
        .setAgentId(agent.getId())
        .setEpoch(agent.getEpoch())
        .setFence(item.getFence())
        .setBegunPosition(replica.progress().position())
        .setBegunWallMillis(wallMillis());
  }

  RecordedEffect put(Fleet fleet, StoredRun.Builder run, RecordedEffect.Builder entry) {
    if (Entries.isSettled(entry) && entry.getEndedPosition() == 0) {
      entry.setEndedPosition(replica.progress().position());
      if (entry.getEndedWallMillis() == 0) {
        entry.setEndedWallMillis(wallMillis());
      }
    }
    if (!Entries.isSettled(entry)) {
      entry.clearOutcome();
    } else if (entry.getReused() && entry.getIndex() >= run.getEffects()) {
      run.setOutcomes(Math.max(run.getOutcomes(), entry.getOutcome()));
    } else if (entry.getOutcome() == 0) {
      entry.setOutcome(nextOutcome(run));
    }
    RecordedEffect row = entry.build();
    boolean isNew = row.getIndex() >= run.getEffects();
    run.setEffects(Math.max(run.getEffects(), row.getIndex() + 1));
    if (Entries.isSettled(row)) {
      run.setBytes(run.getBytes() + row.getSerializedSize());
    }
    return isNew ? rows.insert(fleet, row) : rows.put(fleet, row);
  }

  /** 0, which is not stored, at the feature levels that record no times. */
  private long wallMillis() {
    return replica.progress().recordsHistory() ? replica.progress().wallMillis() : 0;
  }

  RunResult.Builder step(Fleet fleet, StoredRun.Builder run, Agent agent, RunItem item) {
    RecordedEffect known = run.getEffects() == 0 ? null : find(fleet, run.getId(), item.getKey());
    RecordedEffect.Builder entry = next(run, agent, item);
    if (known != null) {
      if (!Entries.isCall(known)) {
        return Entries.otherKind(known);
      }
      if (known.getState() == EffectState.EFFECT_STATE_DONE
          || (known.getState() == EffectState.EFFECT_STATE_FAILED && known.getFailures() > 0)) {
        return Entries.reply(known);
      }
      entry
          .setIndex(known.getIndex())
          .setTries(known.getTries())
          .addAllSpent(abandon(fleet, known).getSpentList());
    } else if (RunStore.isFull(run)) {
      return RunStore.full();
    }
    RecordStep step = item.getStep();
    measures.stepRecorded(fleet, run.getId(), step);
    int tries = Math.max(1, step.getTries());
    boolean failed = !step.getFailure().isEmpty();
    put(
        fleet,
        run,
        entry
            .setKind(step.getValue() ? EntryKind.ENTRY_KIND_VALUE : EntryKind.ENTRY_KIND_STEP)
            .setState(failed ? EffectState.EFFECT_STATE_FAILED : EffectState.EFFECT_STATE_DONE)
            .setResult(step.getResult())
            .setFailure(step.getFailure())
            .setTries(entry.getTries() + tries)
            .setFailures(failed ? tries : 0)
            .setBegunWallMillis(Math.max(0, wallMillis() - step.getDurationMillis())));
    return RunResult.newBuilder()
        .setEffect(
            RecordedEffect.newBuilder()
                .setState(entry.getState())
                .setOutcome(entry.getOutcome())
                .setEndedWallMillis(entry.getEndedWallMillis()));
  }

  RunResult.Builder begin(Fleet fleet, StoredRun.Builder run, Agent agent, RunItem item) {
    BeginEffect begin = item.getBegin();
    RecordedEffect known = run.getEffects() == 0 ? null : find(fleet, run.getId(), item.getKey());
    if (known == null && RunStore.isFull(run)) {
      return RunStore.full();
    }
    if (known != null && !Entries.isCall(known)) {
      return Entries.otherKind(known);
    }
    RecordedEffect effect =
        known != null
            ? known
            : withOrigin(item)
                .setRunId(run.getId())
                .setKey(item.getKey())
                .setIndex(run.getEffects())
                .setBegunWallMillis(wallMillis())
                .build();
    if (isBegun(effect) && effect.getToken() == item.getToken()) {
      return effect.getTries() == begin.getNumber()
          ? RunResult.newBuilder().setBegun(true)
          : asItIs(effect);
    }
    effect = abandon(fleet, effect);
    if (!mayBegin(effect, begin)) {
      return asItIs(effect);
    }
    if (mayHaveBeenLost(fleet, run, effect, begin)) {
      measures.becameUnknown(fleet, effect, List.of());
      return asItIs(
          put(
              fleet,
              run,
              unknown(effect)
                  .setTries(begin.getNumber())
                  .setBegunPosition(replica.progress().position())
                  .clearEndedPosition()
                  .clearEndedWallMillis()
                  .clearKind()
                  .clearFailure()
                  .clearResult()));
    }
    Reservation wanted = Reservation.ofTry(fleet, run.getSubject(), begin.getChargesList());
    Optional<Refusal> capped = budgets.check(fleet, run.getSubject(), wanted);
    if (capped.isPresent()) {
      run.setCappedPosition(replica.progress().position());
      return Entries.rejected(capped.get());
    }
    Optional<String> lacking = budgets.reserve(fleet, run.getSubject(), wanted);
    if (lacking.isPresent()) {
      return RunResult.newBuilder().setWaitsFor(lacking.get());
    }
    run.setEffects(Math.max(run.getEffects(), effect.getIndex() + 1));
    rows.put(
        fleet,
        withOuterTurn(effect, item)
            .setState(EffectState.EFFECT_STATE_BEGUN)
            .setTries(begin.getNumber())
            .setSettled(begin.getSettled().isEmpty() ? effect.getSettled() : begin.getSettled())
            .setAgentId(agent.getId())
            .setEpoch(agent.getEpoch())
            .setFence(item.getFence())
            .setToken(item.getToken())
            .setBegunPosition(replica.progress().position())
            .clearEndedPosition()
            .clearEndedWallMillis()
            .clearKind()
            .clearOutcome()
            .addAllReserved(wanted.charges())
            .clearCapped()
            .addAllCapped(wanted.capped())
            .build());
    return RunResult.newBuilder().setBegun(true);
  }

  /** Whether the effect's next try may already have happened between a backup and its restore. */
  private boolean mayHaveBeenLost(
      Fleet fleet, StoredRun.Builder run, RecordedEffect effect, BeginEffect begin) {
    Progress now = replica.progress();
    return now.restoreTerms().getUnknownEffects()
        && run.getOriginWallMillis() < now.generation()
        && Math.max(effect.getBegunPosition(), effect.getEndedPosition()) <= now.restoredPosition()
        && (effect.getState() != EffectState.EFFECT_STATE_UNKNOWN
            || followsOldAnswer(fleet, effect, begin));
  }

  /** A person who allowed a repeat before the backup knew nothing of the tries that followed. */
  private boolean followsOldAnswer(Fleet fleet, RecordedEffect effect, BeginEffect begin) {
    String id =
        QuestionStore.idInRun(effect.getRunId(), holdKey(effect), NewQuestion.getDefaultInstance());
    Question question = replica.work().read(fleet.row(FleetTable.QUESTIONS, id));
    // A question with permits has another id.
    return question == null
        ? begin.getSettled().startsWith("repeated, says ")
        : question.getEndedPosition() <= replica.progress().restoredPosition();
  }

  /** The key of the question that the SDKs ask about the last try of a held effect. */
  static String holdKey(RecordedEffect effect) {
    return effect.getKey() + "/unknown-" + effect.getTries();
  }

  private static boolean mayBegin(RecordedEffect effect, BeginEffect begin) {
    return effect.getState() != EffectState.EFFECT_STATE_DONE
        && begin.getNumber() == effect.getTries() + 1;
  }

  RunResult.Builder end(Fleet fleet, StoredRun.Builder run, RunItem item) {
    EndEffect end = item.getEnd();
    RecordedEffect effect = find(fleet, run.getId(), item.getKey());
    if (effect == null) {
      return RunResult.newBuilder()
          .setRefusal(Refusals.notFound("effect", fleet.name(), item.getKey()));
    }
    if (effect.getTries() != end.getNumber()
        || !(isBegun(effect) || effect.getState() == EffectState.EFFECT_STATE_UNKNOWN)) {
      return asItIs(effect);
    }
    if (end.getState() == EffectState.EFFECT_STATE_UNKNOWN) {
      boolean known = end.getCostKnown() && replica.progress().hasSafeguards();
      RecordedEffect unknown = abandon(fleet, effect, known ? end.getSpentList() : List.of(), true);
      return asItIs(
          end.getFailure().isEmpty() || !replica.progress().hasSafeguards()
              ? unknown
              : rows.put(
                  fleet,
                  unknown.toBuilder()
                      .setFailure(end.getFailure())
                      .setResult(end.getResult())
                      .build()));
    }
    if (effect.getReservedCount() + end.getSpentCount() > 0) {
      budgets.settle(fleet, Reservation.ofIntent(effect), end.getSpentList(), true);
    }
    if (!isBegun(effect)) {
      budgets.caps().correct(fleet, effect.getCappedList(), end.getSpentList());
    }
    run.setBytes(run.getBytes() + end.getSerializedSize());
    measures.ended(fleet, effect, end);
    return asItIs(
        rows.put(
            fleet,
            charged(effect.toBuilder(), end.getSpentList())
                .clearCapped()
                .setEndedWallMillis(wallMillis())
                .setState(end.getState())
                .setOutcome(nextOutcome(run))
                .setResult(end.getResult())
                .setFailure(end.getFailure())
                .setFailures(effect.getFailures() + (end.getFailure().isEmpty() ? 0 : 1))
                .setSettled(end.getSettled().isEmpty() ? effect.getSettled() : end.getSettled())
                .setEndedPosition(replica.progress().position())
                .build()));
  }

  boolean holdsCap(Fleet fleet, Task task) {
    return task.getCapsCount() > 0
        && rows.scan(fleet, HistoryKeys.intents(task.getRunId()))
            .anyMatch(intent -> replica.work().read(intent).getCappedCount() > 0);
  }

  void abandonIntents(Fleet fleet, String runId) {
    abandonIntents(fleet, runId, replica.progress().position(), true);
  }

  /**
   * Until a sweep gets to an intent of an ended attempt, reads and new tries treat it as unknown.
   */
  void abandonIntents(Fleet fleet, String runId, long endPosition, boolean interrupted) {
    Iterator<RecordedEffect> intents =
        rows.scan(fleet, HistoryKeys.intents(runId))
            .filter(effect -> effect.getBegunPosition() <= endPosition)
            .iterator();
    while (intents.hasNext()) {
      if (replica.work().isExhausted()) {
        replica
            .backlog()
            .add(fleet, StoredJob.Kind.KIND_ABANDON_INTENTS, runId, Long.toString(endPosition));
        return;
      }
      abandon(fleet, intents.next(), List.of(), interrupted);
    }
  }

  /** What a redrive does below feature level 12. */
  void forgive(Fleet fleet, String runId) {
    rows.scan(fleet, HistoryKeys.unsuccessful(runId))
        .filter(effect -> effect.getFailures() > 0)
        .forEach(effect -> rows.put(fleet, effect.toBuilder().clearFailures().build()));
  }

  /** If it is an intent, nobody will tell its result: all that it reserved counts as spent. */
  RecordedEffect abandon(Fleet fleet, RecordedEffect effect) {
    return abandon(fleet, effect, List.of(), false);
  }

  private RecordedEffect abandon(
      Fleet fleet, RecordedEffect effect, List<Charge> spent, boolean interrupted) {
    if (!isBegun(effect)) {
      return effect;
    }
    Reservation reserved = Reservation.ofIntent(effect);
    budgets.settle(fleet, reserved, spent, true);
    measures.becameUnknown(fleet, effect, spent);
    return rows.put(
        fleet,
        charged(unknown(effect), spent)
            .setInterruptedPosition(
                interrupted && replica.progress().hasSafeguards()
                    ? replica.progress().position()
                    : effect.getInterruptedPosition())
            .clearCapped()
            .addAllCapped(reserved.spentOfCaps(spent))
            .build());
  }

  /** Adds what {@link BudgetStore#settle} charged for the reservations to the entry's cost. */
  private RecordedEffect.Builder charged(RecordedEffect.Builder effect, List<Charge> reported) {
    if (effect.getReservedCount() > 0 && replica.progress().recordsHistory()) {
      List<Charge> total =
          BudgetStore.addSpent(
              effect.getSpentList(),
              Reservation.ofIntent(effect.build()).withEstimates(),
              reported);
      effect.clearSpent().addAllSpent(total);
    }
    return effect.clearReserved();
  }

  static RecordedEffect.Builder unknown(RecordedEffect begun) {
    return begun.toBuilder()
        .setState(EffectState.EFFECT_STATE_UNKNOWN)
        .setUnknowns(begun.getUnknowns() + 1)
        .clearSettled();
  }

  static boolean isBegun(RecordedEffect effect) {
    return effect.getState() == EffectState.EFFECT_STATE_BEGUN;
  }

  /** What a handler decides by: replies are stored. */
  private static RunResult.Builder asItIs(RecordedEffect effect) {
    return RunResult.newBuilder()
        .setEffect(
            RecordedEffect.newBuilder()
                .setState(effect.getState())
                .setOutcome(effect.getOutcome())
                .setTries(effect.getTries())
                .setFailures(effect.getFailures())
                .setFailure(effect.getFailure())
                .setSettled(effect.getSettled()));
  }
}
