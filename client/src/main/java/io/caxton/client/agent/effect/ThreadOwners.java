package io.caxton.client.agent.effect;

import io.caxton.client.agent.FinalFailure;
import io.caxton.v1.EntryKind;
import io.caxton.v1.Origin;
import io.caxton.v1.RecordedEffect;
import java.util.List;
import java.util.Optional;

/**
 * A call's threads use the handler's keys, and a replay skips the calls that have ended. Their
 * entries therefore name the call, so that another one cannot take their results.
 */
record ThreadOwners(Invocation live) {
  private static final int UNKNOWN = 1;

  /** The scopes for which the calling thread may work. The caller holds the run's lock. */
  List<Scope> candidates() {
    // If a pool has called a try, the other threads of that pool are its siblings.
    return creator()
        .map(List::of)
        .orElseGet(
            () ->
                live.root
                    .tries()
                    .filter(
                        each ->
                            each.caller == null
                                || each.caller.isVirtual()
                                || each.caller.equals(live.root.main))
                    .map(each -> each.inner)
                    .toList());
  }

  private Optional<Scope> creator() {
    ThreadScope thread = ThreadScope.current();
    return thread
        .in(live)
        .or(
            () ->
                Optional.ofNullable(thread.scope().get())
                    .filter(scope -> live.equals(scope.live) && !scope.closed && !scope.isRoot()));
  }

  /** The candidates that are inside an effect. A mere guess counts only inside an agent's tool. */
  List<Scope> insideEffects() {
    boolean known = creator().isPresent();
    List<String> effects =
        live.root
            .tries()
            .filter(
                each ->
                    each.kind == EntryKind.ENTRY_KIND_EFFECT
                        && (known || each.origin.getPredetermined()))
            .map(each -> each.inner.prefix)
            .toList();
    return candidates().stream()
        .filter(scope -> effects.stream().anyMatch(scope.prefix::startsWith))
        .toList();
  }

  /**
   * If the action ends the attempt, the calls that did not begin this operation can still record.
   */
  void asRecorded(Operation operation, Runnable action) {
    int owner = recorded(operation).getOwner();
    ThreadScope before = ThreadScope.current();
    if (owner != UNKNOWN
        && creator().isEmpty()
        && candidates().stream().noneMatch(call -> mark(call.prefix) == owner)) {
      new ThreadScope(live.root, true, false).bind();
    }
    try {
      action.run();
    } finally {
      before.bind();
    }
  }

  void began(Operation operation) {
    List<Scope> calls = ThreadScope.current().direct() ? List.of() : candidates();
    if (calls.isEmpty() || calls.getFirst().isRoot()) {
      return;
    }
    Scope call = calls.getFirst();
    boolean single = calls.stream().allMatch(outer -> call.prefix.startsWith(outer.prefix));
    operation.origin =
        operation.origin.toBuilder().setOwner(single ? mark(call.prefix) : UNKNOWN).build();
    Origin recorded = recorded(operation);
    if (recorded.getOwner() == 0) {
      return;
    }
    if (recorded.getInsertedAt() == 0) {
      live.root.running.stream()
          .filter(each -> calls.stream().anyMatch(scope -> scope.prefix.startsWith(each.key + '/')))
          .forEach(live.root.queue()::reinstate);
    }
    // A platform thread may serve any call, so the two calls must not have overlapped.
    otherOwner(operation)
        .filter(owner -> !operation.scope.isRoot() || endedBefore(owner, call))
        .ifPresent(owner -> reject(operation, owner));
  }

  /** The effect has captured other values than its entry, which confirms another owner. */
  void differs(Operation effect) {
    otherOwner(effect).ifPresent(owner -> reject(effect, owner));
  }

  private boolean endedBefore(RecordedEffect owner, Scope call) {
    int turn =
        live.history
            .find(call.prefix.substring(0, call.prefix.length() - 1))
            .map(RecordedEffect::getOrigin)
            .map(own -> own.getOuterTurn() > 0 ? own.getOuterTurn() : own.getTurn())
            .orElse(call.outerTurn);
    return owner.getOutcome() > 0 && owner.getOutcome() < Math.min(turn, call.outerTurn);
  }

  /** A recorded owner that the code no longer reaches may be this call under its old name. */
  private Optional<RecordedEffect> otherOwner(Operation operation) {
    int before = recorded(operation).getOwner();
    int now = operation.origin.getOwner();
    if (before == now || before == 0 || before == UNKNOWN || now == 0 || now == UNKNOWN) {
      return Optional.empty();
    }
    return live.history.entries.values().stream()
        .filter(each -> mark(each.getKey() + '/') == before && isReached(each))
        .findFirst();
  }

  private boolean isReached(RecordedEffect call) {
    int length = call.getOrigin().getScopeLength();
    return live.history.reached.contains(call.getKey())
        || (length > 0
            && live.history
                .settled(call.getKey().substring(0, length - 1))
                .filter(this::isReached)
                .isPresent());
  }

  private void reject(Operation operation, RecordedEffect owner) {
    String problem =
        "key '%s' is used twice, first by a thread of '%s'. Such threads get no prefix, so make their keys unique in the run"
            .formatted(operation.key, owner.getKey());
    live.replayIfAllowed(operation.scope, problem);
    throw live.fail(new FinalFailure(problem), operation.scope);
  }

  private Origin recorded(Operation operation) {
    return live.history
        .find(operation.key)
        .map(RecordedEffect::getOrigin)
        .orElse(Origin.getDefaultInstance());
  }

  private static int mark(String prefix) {
    return (prefix.hashCode() << 2) | 2;
  }
}
