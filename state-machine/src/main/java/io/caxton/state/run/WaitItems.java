package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.hash.Hash64;
import io.caxton.state.question.Approvers;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.wait.Waits;
import io.caxton.text.Envelope;
import io.caxton.v1.Agent;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.QuestionState;
import io.caxton.v1.ReceiveSignal;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Refusal;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.StoredRun;
import java.util.List;
import java.util.Optional;

/** Applies the items that start, cancel or wait for an entry whose outcome the cluster produces. */
record WaitItems(Replica replica, Waits waits, QuestionStore questions, RunStore runs) {
  RunResult.Builder apply(Fleet fleet, StoredRun.Builder run, Agent agent, RunItem item) {
    RecordedEffect entry = runs.effects.find(fleet, run.getId(), item.getKey());
    Optional<EntryKind> kind = kind(item);
    if (entry == null && kind.isEmpty()) {
      return Entries.rejected(Refusals.notFound("run entry", fleet.name(), item.getKey()));
    }
    if (entry == null && RunStore.isFull(run)) {
      return RunStore.full();
    }
    if (entry != null && kind.isPresent() && kind.get() != entry.getKind()) {
      return Entries.otherKind(entry);
    }
    if (entry == null || isChanged(entry, item)) {
      RecordedEffect.Builder started =
          entry != null
              ? entry.toBuilder()
              : runs.effects
                  .next(run, agent, item)
                  .setKind(kind.get())
                  .setState(EffectState.EFFECT_STATE_WAITING);
      Optional<Refusal> refusal = start(fleet, run, started, item);
      if (refusal.isPresent()) {
        return Entries.rejected(refusal.get());
      }
      entry = runs.effects.put(fleet, run, started);
    }
    if (run.getAwaitedCount() > 0 && !item.hasAwaits()) {
      // This item may settle an entry that another thread of the handler already waits for.
      runs.wakeups.resumeAfterwards(fleet, run.getId());
    }
    if (item.hasUnread()) {
      return unread(fleet, run, entry);
    }
    return item.hasCancel()
        ? Entries.reply(runs.children.cancel(fleet, run, entry))
        : evaluate(fleet, run, entry, item);
  }

  private RunResult.Builder unread(Fleet fleet, StoredRun.Builder run, RecordedEffect entry) {
    if (entry.getKind() != EntryKind.ENTRY_KIND_SIGNAL) {
      return Entries.otherKind(entry);
    }
    // A fork's copy, and an entry from below feature level 12, has no place in this run's buffer.
    if (entry.getState() != EffectState.EFFECT_STATE_DONE
        || entry.getReused()
        || entry.getOutcome() == 0) {
      return Entries.reply(entry);
    }
    runs.signals.restore(fleet, run, entry);
    return Entries.reply(
        runs.effects.put(
            fleet,
            run,
            entry.toBuilder()
                .setState(EffectState.EFFECT_STATE_WAITING)
                .clearEndedPosition()
                .clearEndedWallMillis()
                .clearSignalIndex()
                .clearResult()
                .clearChildId()));
  }

  private static Optional<EntryKind> kind(RunItem item) {
    return switch (item.getActionCase()) {
      case SLEEP -> Optional.of(EntryKind.ENTRY_KIND_SLEEP);
      case RECEIVE -> Optional.of(EntryKind.ENTRY_KIND_SIGNAL);
      case CHILD -> Optional.of(EntryKind.ENTRY_KIND_CHILD);
      case QUESTION -> Optional.of(EntryKind.ENTRY_KIND_QUESTION);
      case CLEANUP -> Optional.of(EntryKind.ENTRY_KIND_CLEANUP);
      case JOIN ->
          Optional.of(
              item.getJoin().getAll() ? EntryKind.ENTRY_KIND_ALL : EntryKind.ENTRY_KIND_ANY);
      default -> Optional.empty();
    };
  }

  private static boolean isChanged(RecordedEffect entry, RunItem item) {
    return item.hasJoin()
        ? Entries.isWaiting(entry) && !entry.getMembersList().equals(item.getJoin().getKeysList())
        : item.hasQuestion()
            && (!Envelope.identity(entry.getQuestion().getAsked().getPermits())
                    .equals(Envelope.identity(item.getQuestion().getPermits()))
                || Approvers.mustAskAgain(entry.getQuestion(), item.getQuestion()));
  }

  private Optional<Refusal> start(
      Fleet fleet, StoredRun.Builder run, RecordedEffect.Builder entry, RunItem item) {
    Progress now = replica.progress();
    switch (item.getActionCase()) {
      case SLEEP ->
          entry.setDueWallMillis(
              Math.max(
                  now.wallMillisAfter(item.getSleep().getMillis()),
                  item.getSleep().getUntilWallMillis()));
      case RECEIVE -> {
        ReceiveSignal receive = item.getReceive();
        entry
            .setName(receive.getName())
            .setDueWallMillis(
                receive.hasTimeoutMillis() ? now.wallMillisAfter(receive.getTimeoutMillis()) : 0);
      }
      case CLEANUP -> entry.setCleanup(item.getCleanup()).setName(item.getCleanup().getQueue());
      case CHILD -> {
        return runs.children.start(
            fleet, entry, item.getChild(), now.origin(run.getOriginWallMillis()));
      }
      case QUESTION -> {
        return ask(fleet, run, entry, item.getQuestion());
      }
      case JOIN -> {
        List<String> keys = item.getJoin().getKeysList();
        entry.clearMembers().clearMembersSettled().addAllMembers(keys);
        return keys.stream()
            .map(runs.wakeups.evaluation(fleet, run)::checkMember)
            .flatMap(Optional::stream)
            .findFirst();
      }
      default -> throw new IllegalStateException("this item starts no entry: " + item);
    }
    return Optional.empty();
  }

  private Optional<Refusal> ask(
      Fleet fleet, StoredRun.Builder run, RecordedEffect.Builder entry, NewQuestion asked) {
    String id = QuestionStore.idInRun(run.getId(), entry.getKey(), asked);
    Question question = questions.get(fleet, id);
    if (question == null
        || (question.getState() == QuestionState.QUESTION_STATE_WITHDRAWN
            && question.getRunId().equals(run.getId()))) {
      question = questions.askInRun(fleet, run, id, asked);
    } else if (!Envelope.identity(question.getAsked().getPermits())
            .equals(Envelope.identity(asked.getPermits()))
        || !question.getRunId().equals(run.getId())) {
      return Optional.of(Refusals.taken("question", id));
    } else if (Approvers.mustAskAgain(question, asked)) {
      question = questions.askInRun(fleet, run, id, asked);
    }
    if (entry.hasQuestion() && Entries.isWaiting(entry)) {
      questions.withdraw(fleet, questions.get(fleet, entry.getChildId()));
    }
    Entries.withQuestion(entry.clearReused().clearOutcome(), question);
    return Optional.empty();
  }

  private RunResult.Builder evaluate(
      Fleet fleet, StoredRun.Builder run, RecordedEffect started, RunItem item) {
    WaitEvaluation evaluation = runs.wakeups.evaluation(fleet, run);
    RecordedEffect entry =
        (item.getWait() || item.hasJoin() || item.getPoll()) ? evaluation.settle(started) : started;
    // The fence keeps a client that reuses its token from being mistaken for one invocation.
    long invocation = Hash64.mix(item.getFence()) + item.getToken();
    if (replica.progress().hasSafeguards() && abortsSuspension(run, entry, item, invocation)) {
      run.clearAwaited().clearAwaitedToken();
      waits.keepAwake(fleet, run.getSubject());
    }
    if (!item.getWait() || Entries.isSettled(entry)) {
      return Entries.reply(entry);
    }
    if (!WaitEvaluation.isAwaitable(entry)) {
      return Entries.rejected(WaitEvaluation.notAwaitable(entry));
    }
    String waitsFor = Entries.waitsFor(entry);
    boolean first = run.getAwaitedToken() != invocation;
    if (first) {
      run.clearAwaited().setAwaitedToken(invocation);
    }
    // If an earlier wait of this invocation has settled, suspending again would lose that wake-up.
    if ((first || run.getAwaitedCount() > 0) && !run.getAwaitedList().contains(entry.getKey())) {
      run.addAwaited(entry.getKey())
          .setDueWallMillis(Math.min(run.getDueWallMillis(), evaluation.nextWallMillis()));
      waits.addAwaited(fleet, run.getSubject(), waitsFor);
      if (replica.progress().hasSafeguards() && entry.getKind() == EntryKind.ENTRY_KIND_ANY) {
        waits.list(fleet, run.getSubject(), evaluation.describe(entry.getMembersList()));
      }
    }
    return Entries.reply(entry).setWaitsFor(waitsFor);
  }

  /**
   * A handler with parallel waits sends one item for each, in any order, and continues if one has
   * settled. Only an outcome from this attempt counts, so that the next attempt can suspend.
   */
  private static boolean abortsSuspension(
      StoredRun.Builder run, RecordedEffect entry, RunItem item, long invocation) {
    boolean hasOtherWaits = run.getAwaitedCount() > 0 && run.getAwaitedToken() == invocation;
    return item.getWait()
        && Entries.isSettled(entry)
        && entry.getEndedPosition() > item.getFence()
        && (hasOtherWaits || item.getActionCase() == RunItem.ActionCase.ACTION_NOT_SET);
  }
}
