package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.hash.Hash64;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Refusal;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredSignal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;

/**
 * Settles the sleeps, signals and joins that a handler waits for, at one moment. They are evaluated
 * only while they are awaited, so the loser of a race consumes no signal and needs no timer.
 * Outcomes follow from when things became ready, not from when they are evaluated.
 */
final class WaitEvaluation {
  private record Ready(String key, long wallMillis, long position) {}

  private static final Comparator<Ready> EARLIEST =
      Comparator.comparingLong(Ready::wallMillis).thenComparingLong(Ready::position);

  /** What one index lookup counts toward the work limit. */
  static final int LOOKUP_BYTES = 256;

  private static final int DESCRIBED_MAX = 100;
  private static final int LARGE_JOIN_MEMBERS = 64;
  private static final int BLOCKER_PROBES_MAX = 256;

  private final Replica replica;
  private final EffectStore effects;
  private final SignalStore signals;
  private final Fleet fleet;
  private final StoredRun.Builder run;
  private long nextWallMillis = Long.MAX_VALUE;

  WaitEvaluation(
      Replica replica,
      EffectStore effects,
      SignalStore signals,
      Fleet fleet,
      StoredRun.Builder run) {
    this.replica = replica;
    this.effects = effects;
    this.signals = signals;
    this.fleet = fleet;
    this.run = run;
  }

  /** When the entries that are still waiting must be evaluated again. */
  long nextWallMillis() {
    return nextWallMillis;
  }

  /**
   * Names these waits and the members of the races among them. A member of an ALL is left out,
   * because it can end without waking the run, so that its name would go stale.
   */
  List<String> describe(List<String> keys) {
    List<String> pending = new ArrayList<>(keys);
    List<String> names = new ArrayList<>();
    for (int i = 0;
        i < Math.min(pending.size(), DESCRIBED_MAX) && !replica.work().isExhausted();
        i++) {
      RecordedEffect entry = find(pending.get(i));
      if (entry != null && Entries.isWaiting(entry)) {
        names.add(Entries.waitsFor(entry));
        if (entry.getKind() == EntryKind.ENTRY_KIND_ANY) {
          pending.addAll(entry.getMembersList());
        }
      }
    }
    return names;
  }

  /** Returns whether the entry is settled now. */
  boolean settle(String key) {
    return recorded(key).isPresent() || (!isBlocked(key) && !Entries.isWaiting(settle(find(key))));
  }

  RecordedEffect settle(RecordedEffect entry) {
    if (!Entries.isWaiting(entry)) {
      return entry;
    }
    return switch (entry.getKind()) {
      case ENTRY_KIND_ANY -> any(entry);
      case ENTRY_KIND_ALL -> all(entry);
      default -> ready(entry).map(ready -> consume(entry, ready)).orElse(entry);
    };
  }

  /**
   * Settles the sleep or signal that became ready first, and the sleeps that follow it. A second
   * signal is left for the next wait, because the handler may no longer want it. Returns whether
   * any key is settled.
   */
  boolean settleEarliest(List<String> keys) {
    List<Ready> ready = new ArrayList<>();
    for (String key : keys) {
      if (replica.work().isExhausted()) {
        break;
      }
      if (recorded(key).isPresent()) {
        return true;
      }
      if (!isBlocked(key)) {
        ready(find(key)).ifPresent(ready::add);
      }
    }
    ready.sort(EARLIEST);
    for (int i = 0; i < ready.size(); i++) {
      RecordedEffect entry = find(ready.get(i).key());
      if (i > 0
          && (entry.getKind() != EntryKind.ENTRY_KIND_SLEEP || replica.work().isExhausted())) {
        break;
      }
      settle(entry);
    }
    return !ready.isEmpty();
  }

  private RecordedEffect any(RecordedEffect join) {
    Optional<Ready> first =
        join.getMembersList().stream()
            .flatMap(key -> recorded(key).or(() -> ready(find(key))).stream())
            .reduce(BinaryOperator.minBy(EARLIEST));
    if (first.isEmpty()) {
      return join;
    }
    settle(first.get().key());
    return effects.put(
        fleet,
        run,
        join.toBuilder().setState(EffectState.EFFECT_STATE_DONE).setWinner(first.get().key()));
  }

  private RecordedEffect all(RecordedEffect join) {
    int settled = join.getMembersSettled();
    while (settled < join.getMembersCount() && settle(join.getMembers(settled))) {
      settled++;
      if (replica.work().isReached()) {
        nextWallMillis = replica.progress().wallMillis();
        break;
      }
    }
    chooseBlocker(join, settled);
    if (settled == join.getMembersSettled()) {
      return join;
    }
    return effects.put(
        fleet,
        run,
        join.toBuilder()
            .setMembersSettled(settled)
            .setState(
                settled == join.getMembersCount()
                    ? EffectState.EFFECT_STATE_DONE
                    : EffectState.EFFECT_STATE_WAITING));
  }

  /**
   * A large join is read again only when one of its children has ended. A pseudo-random choice
   * makes that happen about log n times, in whatever order they end.
   */
  private void chooseBlocker(RecordedEffect join, int settled) {
    if (!replica.progress().hasSafeguards()) {
      return;
    }
    String prefix = join.getKey() + ' ';
    List<String> others =
        run.getJoinBlockersList().stream()
            .filter(each -> !each.startsWith(prefix))
            .filter(each -> run.getAwaitedList().contains(each.substring(0, each.indexOf(' '))))
            .toList();
    run.clearJoinBlockers().addAllJoinBlockers(others);
    int left = join.getMembersCount() - settled;
    if (join.getMembersCount() < LARGE_JOIN_MEMBERS
        || left == 0
        || !isRunningChild(join.getMembers(settled))) {
      return;
    }
    long seed = Hash64.mix(replica.progress().position()) + run.getOutcomes();
    run.addJoinBlockers(
        prefix
            + IntStream.range(0, Math.min(left, BLOCKER_PROBES_MAX))
                .takeWhile(probe -> !replica.work().isExhausted())
                .mapToObj(
                    probe ->
                        join.getMembers(settled + Math.floorMod(Hash64.mix(seed + probe), left)))
                .filter(this::isRunningChild)
                .findFirst()
                .orElse(join.getMembers(settled)));
  }

  private boolean isRunningChild(String key) {
    if (recorded(key).isPresent()) {
      return false;
    }
    RecordedEffect entry = find(key);
    return entry.getKind() == EntryKind.ENTRY_KIND_CHILD && Entries.isWaiting(entry);
  }

  /** While a signal is buffered, a member before the blocker may have to take it. */
  private boolean isBlocked(String join) {
    return run.getJoinBlockersList().stream()
            .anyMatch(
                each ->
                    each.startsWith(join + ' ')
                        && recorded(each.substring(join.length() + 1)).isEmpty())
        && fleet
                .table(FleetTable.SIGNALS)
                .range(HistoryKeys.buffered(SignalStore.mailbox(run)).build())
                .firstKey()
            == null;
  }

  private RecordedEffect consume(RecordedEffect entry, Ready ready) {
    RecordedEffect.Builder ended =
        entry.toBuilder()
            .setState(EffectState.EFFECT_STATE_DONE)
            .setEndedWallMillis(ready.wallMillis());
    Optional<StoredSignal> signal = signals.next(fleet, run, entry);
    if (signal.isPresent()) {
      ended.setResult(signals.consume(fleet, run, signal.get())).setChildId(signal.get().getId());
      if (replica.progress().hasSafeguards()) {
        ended.setSignalIndex(signal.get().getIndex());
      }
    } else if (entry.getKind() == EntryKind.ENTRY_KIND_SIGNAL) {
      ended.setState(EffectState.EFFECT_STATE_FAILED).setTimedOut(true).setFailure("timed out");
    }
    return effects.put(fleet, run, ended);
  }

  private Optional<Ready> ready(RecordedEffect entry) {
    if (!Entries.isWaiting(entry)) {
      return Optional.of(
          new Ready(entry.getKey(), entry.getEndedWallMillis(), entry.getEndedPosition()));
    }
    Optional<Ready> signal =
        signals
            .next(fleet, run, entry)
            .map(next -> new Ready(entry.getKey(), next.getWallMillis(), next.getPosition()));
    long due = entry.getDueWallMillis();
    if (signal.isPresent() || due == 0) {
      return signal;
    }
    if (due <= replica.progress().wallMillis()) {
      return Optional.of(new Ready(entry.getKey(), due, Long.MAX_VALUE));
    }
    nextWallMillis = Math.min(nextWallMillis, due);
    return Optional.empty();
  }

  /**
   * Why a join cannot wait for this key. The cluster must be able to settle it without the handler.
   */
  Optional<Refusal> checkMember(String key) {
    if (recorded(key).isPresent()) {
      return Optional.empty();
    }
    RecordedEffect entry = find(key);
    if (entry == null) {
      return Optional.of(Refusals.notFound("run entry", fleet.name(), key));
    }
    return Entries.isSettled(entry) || (isAwaitable(entry) && !Entries.isJoin(entry))
        ? Optional.empty()
        : Optional.of(notAwaitable(entry));
  }

  static boolean isAwaitable(RecordedEffect entry) {
    return Entries.isWaiting(entry) && entry.getKind() != EntryKind.ENTRY_KIND_CLEANUP;
  }

  static Refusal notAwaitable(RecordedEffect entry) {
    return Refusals.of(
        ErrorReason.INVALID_ARGUMENT,
        "cannot wait here for the unfinished "
            + Entries.kindName(entry)
            + " '"
            + entry.getKey()
            + "'");
  }

  /** Reads only the index, because a join may have thousands of members with large results. */
  private Optional<Ready> recorded(String key) {
    byte[] prefix = HistoryKeys.effect(run.getId(), key).build();
    replica.work().add(LOOKUP_BYTES);
    return Optional.ofNullable(fleet.table(FleetTable.EFFECTS).range(prefix).firstKey())
        .filter(found -> HistoryKeys.hasEnd(found, prefix))
        .map(
            found ->
                new Ready(
                    key, HistoryKeys.endedWallMillis(found), HistoryKeys.endedPosition(found)));
  }

  private RecordedEffect find(String key) {
    return effects.find(fleet, run.getId(), key);
  }
}
