package io.caxton.client.agent.effect;

import io.caxton.client.agent.FinalFailure;
import io.caxton.v1.EntryKind;
import io.caxton.v1.JoinEntries;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/** The entries that the cluster settles, and the waits for started operations. */
public final class Waits {
  private final Invocation live;
  private final Operations operations;

  Waits(Invocation live) {
    this.live = live;
    operations = new Operations(live);
  }

  /** If this is false, the cluster decides whether the recorded answer still holds. */
  static boolean hasSameTerms(NewQuestion recorded, NewQuestion asked) {
    return asked.getApproversCount() == 0
        ? recorded.getPermits().equals(asked.getPermits())
        : recorded.equals(asked);
  }

  /**
   * Starts a sleep, signal, child, question or cleanup. Waiting for the write would differ from a
   * replay.
   *
   * @param wait whether the caller waits next, so that one write can do both
   */
  public Operation start(String key, EntryKind kind, RunItem action, boolean wait) {
    Operation operation = live.begin(key, kind);
    live.observer.requested(operation.key, action);
    if (action.hasChild() && operation.scope.isRoot()) {
      live.arguments.note(operation, action.getChild().getTask());
    } else if (action.hasQuestion()) {
      live.arguments.note(operation, action.getQuestion());
    }
    boolean exists =
        live.history
            .find(operation.key)
            .filter(entry -> hasSameTerms(entry.getQuestion().getAsked(), action.getQuestion()))
            .isPresent();
    RunItem slim = exists ? action : slim(operation.scope, action);
    synchronized (live.lock) {
      checkText(operation, action.getQuestion());
      if (exists) {
        settleIfRecorded(operation);
      } else {
        queue(operation, slim.toBuilder());
      }
      if (wait) {
        operation.caller = Thread.currentThread();
        if (action.hasSleep() && action.getSleep().getUntilWallMillis() == 0) {
          operation.pauseMillis = action.getSleep().getMillis();
        }
      } else {
        live.scheduler.advance();
      }
    }
    return operation;
  }

  private void checkText(Operation operation, NewQuestion asked) {
    if (operation.scope.isRoot() && asked.getPermits().isEmpty()) {
      live.history
          .find(operation.key)
          .map(entry -> entry.getQuestion().getAsked())
          .filter(recorded -> recorded.getPermits().isEmpty())
          .ifPresent(
              recorded -> TimerChoices.checkText(operation, recorded.getText(), asked.getText()));
    }
  }

  /** The thread counts as active while it waits for the object store, which a replay does not. */
  private RunItem slim(Scope scope, RunItem action) {
    synchronized (live.lock) {
      scope.activity.waking++;
    }
    try {
      return live.references().slim(action);
    } catch (RuntimeException notStored) {
      throw live.fail(notStored, scope);
    } finally {
      synchronized (live.lock) {
        scope.activity.enter(Thread.currentThread());
        scope.activity.waking--;
      }
    }
  }

  private void settleIfRecorded(Operation operation) {
    live.history.settled(operation.key).ifPresent(entry -> live.scheduler.settle(operation, entry));
  }

  private void queue(Operation operation, RunItem.Builder item) {
    live.scheduler.exchange.queue(item.setKey(operation.key).setOrigin(operation.origin));
  }

  /** Returns the settled entry in its turn. */
  public RecordedEffect await(Operation operation) {
    operations.observe(operation);
    return operations.outcome(operation);
  }

  /** Decoding a signal takes time, in which the code may have cancelled the calling thread. */
  public void handOver(Operation operation) {
    if (operation.kind == EntryKind.ENTRY_KIND_SIGNAL
        && Thread.currentThread().equals(operation.caller)) {
      operations.checkInterrupt(operation.scope, operation);
    }
  }

  public void cancel(Operation operation) {
    synchronized (live.lock) {
      live.check(live.scope());
      if (operation.kind == EntryKind.ENTRY_KIND_EFFECT) {
        throw reject(
            "effect '"
                + operation.key
                + "' cannot be cancelled, because its outcome would be unknown. Use a step or"
                + " EffectPolicy.timeout");
      }
      if (operation.isLocal()) {
        operation.cancel();
      } else if (live.history.settled(operation.key).isEmpty()) {
        live.scheduler.exchange.queue(RunItem.newBuilder().setKey(operation.key).setCancel(true));
      }
    }
    operations.observe(operation);
  }

  /** Returns the index of the member that was ready first. */
  public int any(String key, List<Operation> members) {
    List<Operation> running;
    synchronized (live.lock) {
      running = members.stream().filter(member -> !hasEntry(member)).toList();
      for (Operation member : running) {
        member.racing = member.kind == EntryKind.ENTRY_KIND_STEP && member.waiters.isEmpty();
        member.contests++;
      }
    }
    try {
      return race(live.begin(key, EntryKind.ENTRY_KIND_ANY), members, running);
    } finally {
      synchronized (live.lock) {
        running.forEach(member -> member.contests--);
      }
    }
  }

  private int race(Operation race, List<Operation> members, List<Operation> running) {
    if (members.isEmpty()) {
      throw reject("race '" + race.key + "' needs at least one member");
    }
    synchronized (live.lock) {
      settleIfRecorded(race);
      join(race, members);
      var unused =
          CompletableFuture.anyOf(
                  running.stream().map(member -> member.ended).toArray(CompletableFuture<?>[]::new))
              .thenRun(() -> join(race, members));
    }
    String winner;
    try {
      winner = await(race).getWinner();
    } catch (CancellationException cancelled) {
      // Sent again when a step finishes, the race would take a signal that nothing reads.
      race.abandoned = true;
      throw cancelled;
    }
    int index = members.stream().map(Operation::key).toList().indexOf(winner);
    if (index < 0) {
      throw reject(
          "race '"
              + race.key
              + "' was won by '"
              + winner
              + "', which is no longer one of its members. Give the changed race a new key");
    }
    return index;
  }

  public void all(String key, List<Operation> members) {
    members.stream().filter(Operation::isLocal).forEach(operations::observe);
    if (!members.isEmpty()) {
      Operation all = live.begin(key, EntryKind.ENTRY_KIND_ALL);
      synchronized (live.lock) {
        if (members.stream().allMatch(Operation::isLocal)) {
          all.pauseMillis = 0;
        }
        settleIfRecorded(all);
        join(all, members);
      }
      operations.observe(all);
    }
  }

  /** The cluster decides among its own entries and the local ones that have finished. */
  private void join(Operation join, List<Operation> members) {
    List<String> keys = members.stream().filter(this::hasEntry).map(Operation::key).toList();
    if (!keys.isEmpty()
        && !join.abandoned
        && !live.isOver(join.scope)
        && live.history.settled(join.key).isEmpty()) {
      queue(
          join,
          RunItem.newBuilder()
              .setJoin(
                  JoinEntries.newBuilder()
                      .addAllKeys(keys)
                      .setAll(join.kind == EntryKind.ENTRY_KIND_ALL)));
    }
  }

  private boolean hasEntry(Operation member) {
    return !member.isLocal()
        || member.ready
        || live.history.find(member.key).filter(History::isDone).isPresent();
  }

  private RuntimeException reject(String problem) {
    return live.fail(new FinalFailure(problem), live.scope());
  }
}
