package io.caxton.state.run;

import com.google.protobuf.ByteString;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.hash.Hash64;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.table.IndexKey;
import io.caxton.text.Envelope;
import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Refusal;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalResult;
import io.caxton.v1.StoredDocumentValue;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredRunOrBuilder;
import io.caxton.v1.StoredSignal;
import io.caxton.v1.StoredSignalOrBuilder;
import java.util.Optional;
import java.util.stream.IntStream;

/** Buffers a run's signals until its handler consumes them. */
final class SignalStore {
  private static final int SIGNALS_MAX = 10_000;

  /** How many signals a task that keeps continuing remembers, to detect duplicates. */
  private static final int REMEMBERED_MAX = 2 * SIGNALS_MAX;

  private final Replica replica;
  private final IndexedRows<StoredSignal> rows;

  SignalStore(Replica replica) {
    this.replica = replica;
    rows = new IndexedRows<>(replica, FleetTable.SIGNALS, SignalStore::id);
  }

  private static String id(StoredSignalOrBuilder row) {
    return EffectStore.id(row.getRunId(), row.getIndex());
  }

  /** The id under which the signals are stored. A continuation keeps it. */
  static String mailbox(StoredRunOrBuilder run) {
    return run.getMailbox().isEmpty() ? run.getId() : run.getMailbox();
  }

  /** The result of a signal whose id the run has seen. */
  Optional<SignalResult> repeated(Fleet fleet, String runId, Signal signal) {
    StoredSignal known =
        signal.getId().isEmpty()
            ? null
            : rows.first(fleet, HistoryKeys.signalWithId(runId, signal.getId()));
    if (known == null) {
      return Optional.empty();
    }
    return Optional.of(
        known.getContentHash() == hash(signal)
            ? SignalResult.newBuilder().setDuplicate(true).build()
            : rejected(Refusals.taken("signal", signal.getId())));
  }

  SignalResult add(Fleet fleet, StoredRun.Builder run, Signal signal) {
    if (run.getSignals() - run.getEarlierSignals() >= SIGNALS_MAX) {
      return rejected(Refusals.limit("signals of a run", SIGNALS_MAX));
    }
    put(
        fleet,
        signal,
        StoredSignal.newBuilder()
            .setRunId(mailbox(run))
            .setIndex(run.getSignals())
            .setWallMillis(
                replica.progress().restoreTerms().getPaused()
                    ? replica.progress().restoreTerms().getBackupWallMillis()
                    : replica.progress().wallMillis())
            .setPosition(replica.progress().position()));
    if (run.getSignals() >= REMEMBERED_MAX) {
      Optional.ofNullable(
              rows.get(fleet, EffectStore.id(mailbox(run), run.getSignals() - REMEMBERED_MAX)))
          .filter(StoredSignal::getConsumed)
          .ifPresent(old -> rows.remove(fleet, old));
    }
    run.setSignals(run.getSignals() + 1);
    return SignalResult.getDefaultInstance();
  }

  /** Returns the signal that an entry consumed to its place in the buffer. */
  void restore(Fleet fleet, StoredRun.Builder run, RecordedEffect entry) {
    countConsumed(run, -1);
    put(
        fleet,
        Signal.newBuilder()
            .setId(entry.getChildId())
            .setName(entry.getName())
            .setPayload(entry.getResult())
            .build(),
        StoredSignal.newBuilder()
            .setRunId(mailbox(run))
            .setIndex(entry.getSignalIndex())
            .setWallMillis(entry.getEndedWallMillis())
            .setPosition(entry.getEndedPosition()));
  }

  private void put(Fleet fleet, Signal signal, StoredSignal.Builder row) {
    row.setId(signal.getId()).setName(signal.getName()).setContentHash(hash(signal));
    // A race compares the arrival of many signals, and must not read their payloads.
    if (replica.progress().hasSafeguards()
        && signal.getPayload().size() > TaskContent.INLINE_BYTES_MAX) {
      fleet
          .table(FleetTable.PAYLOADS)
          .put(id(row), StoredDocumentValue.newBuilder().setValue(signal.getPayload()).build());
      row.setSeparateBytes(signal.getPayload().size());
    } else {
      row.setPayload(signal.getPayload());
    }
    rows.put(fleet, row.build());
  }

  static SignalResult rejected(Refusal refusal) {
    return SignalResult.newBuilder().setRefusal(refusal).build();
  }

  private static long hash(Signal signal) {
    return Hash64.of(
        signal.getName(), Hash64.of(Envelope.identity(signal.getPayload()).toByteArray()));
  }

  /**
   * The signal that this entry would consume. One that arrived after its timeout stays buffered.
   */
  Optional<StoredSignal> next(Fleet fleet, StoredRunOrBuilder run, RecordedEffect entry) {
    if (entry.getKind() != EntryKind.ENTRY_KIND_SIGNAL) {
      return Optional.empty();
    }
    long due = entry.getDueWallMillis();
    return Optional.ofNullable(
            rows.first(fleet, HistoryKeys.buffered(mailbox(run)).text(entry.getName())))
        .filter(signal -> due == 0 || signal.getWallMillis() <= due);
  }

  /** Returns its payload. */
  ByteString consume(Fleet fleet, StoredRun.Builder run, StoredSignal signal) {
    countConsumed(run, 1);
    ByteString payload = signal.getPayload();
    if (signal.getSeparateBytes() > 0) {
      payload = fleet.table(FleetTable.PAYLOADS).get(id(signal)).getValue();
      fleet.table(FleetTable.PAYLOADS).remove(id(signal));
    }
    if (signal.getId().isEmpty() || signal.getIndex() < run.getSignals() - REMEMBERED_MAX) {
      rows.remove(fleet, signal);
    } else {
      rows.put(
          fleet, signal.toBuilder().clearPayload().clearSeparateBytes().setConsumed(true).build());
    }
    return payload;
  }

  void deleteAll(Fleet fleet, StoredRun run) {
    int first = Math.max(0, run.getSignals() - REMEMBERED_MAX);
    IntStream older = first == 0 ? IntStream.empty() : buffered(fleet, run).filter(i -> i < first);
    IntStream.concat(older, IntStream.range(first, run.getSignals()))
        .forEach(
            i -> {
              fleet.table(FleetTable.SIGNALS).remove(EffectStore.id(mailbox(run), i));
              fleet.table(FleetTable.PAYLOADS).remove(EffectStore.id(mailbox(run), i));
              replica.work().count(0);
            });
  }

  /** Passes the buffer and the remembered ids to the task's next run, without copying them. */
  void handOver(Fleet fleet, StoredRun.Builder from, StoredRun.Builder to) {
    int consumed = from.getEarlierSignals() + from.getConsumedSignals();
    if (from.getMailbox().isEmpty()) {
      consumed = from.getSignals() - (int) buffered(fleet, from).count();
      replica.work().add((long) from.getSignals() * WaitEvaluation.LOOKUP_BYTES);
    }
    to.setMailbox(mailbox(from)).setSignals(from.getSignals()).setEarlierSignals(consumed);
    from.clearSignals().clearEarlierSignals();
  }

  private static IntStream buffered(Fleet fleet, StoredRunOrBuilder run) {
    byte[] prefix = HistoryKeys.buffered(mailbox(run)).build();
    return fleet
        .table(FleetTable.SIGNALS)
        .freeze()
        .keys(prefix, prefix, IndexKey.after(prefix), false)
        .mapToInt(key -> (int) IndexKey.numberFromEnd(key, 0));
  }

  private static void countConsumed(StoredRun.Builder run, int more) {
    if (!run.getMailbox().isEmpty()) {
      run.setConsumedSignals(run.getConsumedSignals() + more);
    }
  }
}
