package io.caxton.state.value;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetRows;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Refusal;
import io.caxton.v1.StoredWriter;
import io.caxton.v1.UpdateValuesRequest;
import java.util.Objects;
import java.util.Optional;

/**
 * Which calls count already, by writer and number. Unlike a session this needs no majority to
 * begin.
 */
public final class Writers {
  private static final long KEPT_MILLIS = 3_600_000;

  /** Twice the longest time for which a node takes calls apart. */
  private static final long KEPT_APART_MILLIS = 14 * 86_400_000L;

  private final Replica replica;
  final IndexedRows<StoredWriter> rows;

  Writers(Replica replica) {
    this.replica = replica;
    rows = new IndexedRows<>(replica, FleetTable.WRITERS, StoredWriter::getWriter);
  }

  /** Never without a writer. */
  public boolean has(Fleet fleet, String writer, long number) {
    return fleet != null && wasApplied(fleet, writer, number);
  }

  public static boolean wasApplied(FleetRows fleet, String writer, long number) {
    return !writer.isEmpty() && Numbers.has(fleet.row(FleetTable.WRITERS, writer), number);
  }

  /** Whether a call of this time may have counted and been forgotten since. */
  public boolean mayHaveForgotten(long wallMillis) {
    return wallMillis < replica.progress().wallMillis() - KEPT_APART_MILLIS;
  }

  /** Stores the fingerprint of an update whose writer was just added. */
  public void addFingerprint(Fleet fleet, UpdateValuesRequest update) {
    if (update.getFingerprint() != 0
        && !update.getWriter().isEmpty()
        && replica.progress().featureLevel() >= FeatureLevel.TIMING) {
      rows.put(
          fleet,
          rows.get(fleet, update.getWriter()).toBuilder()
              .setFingerprint(update.getFingerprint())
              .build());
    }
  }

  /** Empty unless the writer, which is null if unknown, has made a different update before. */
  static Optional<Refusal> checkFingerprint(StoredWriter writer, UpdateValuesRequest update) {
    return writer == null
            || writer.getFingerprint() == 0
            || update.getFingerprint() == 0
            || writer.getFingerprint() == update.getFingerprint()
        ? Optional.empty()
        : Optional.of(
            Refusals.of(
                ErrorReason.IDEMPOTENCY_MISMATCH,
                "this Idempotency-Key or writer was used for a different update"));
  }

  /** Empty if the writer may make one more call. */
  public Optional<Refusal> check(Fleet fleet, String writer) {
    StoredWriter row = writer.isEmpty() ? null : rows.get(fleet, writer);
    return row == null || row.getRunsCount() / 2 <= Numbers.GAPS_MAX
        ? Optional.empty()
        : Optional.of(Refusals.limit("gaps in the numbers of a writer", Numbers.GAPS_MAX));
  }

  /**
   * @param apart another try of the call may be kept apart
   */
  public void add(Fleet fleet, String writer, long number, boolean apart) {
    if (writer.isEmpty()) {
      return;
    }
    StoredWriter before =
        Objects.requireNonNullElseGet(
            rows.get(fleet, writer),
            () ->
                StoredWriter.newBuilder()
                    .setWriter(writer)
                    .setOrder(replica.progress().nextOrder())
                    .build());
    long until = replica.progress().wallMillis() + (apart ? KEPT_APART_MILLIS : KEPT_MILLIS);
    rows.put(
        fleet,
        Numbers.with(before, number)
            .setForgetWallMillis(Math.max(until, before.getForgetWallMillis()))
            .build());
  }
}
