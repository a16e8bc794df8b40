package io.caxton.state.audit;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.index.AuditKeys;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.table.DiskTable;
import io.caxton.state.table.IndexKey;
import io.caxton.v1.AuditEntry;
import io.caxton.v1.AuditEntryOrBuilder;
import io.caxton.v1.Command;
import io.caxton.v1.Detail;
import io.caxton.v1.Reply;
import java.util.function.Function;

/** Appends an entry atomically with each audited command, and deletes the oldest entries. */
public final class AuditLog {
  private static final int ENTRIES_MAX = 1_000_000;

  /** Keeps one busy or hostile identity from pushing out the entries of all others. */
  private static final int ENTRIES_PER_IDENTITY_MAX = 100_000;

  private final Replica replica;
  private final Function<Command, CommandKind<?, ?>> kinds;
  private final int entriesMax;
  private final int entriesPerIdentityMax;

  public AuditLog(Replica replica, Function<Command, CommandKind<?, ?>> kinds) {
    this(replica, kinds, ENTRIES_MAX, ENTRIES_PER_IDENTITY_MAX);
  }

  AuditLog(
      Replica replica,
      Function<Command, CommandKind<?, ?>> kinds,
      int entriesMax,
      int entriesPerIdentityMax) {
    this.replica = replica;
    this.kinds = kinds;
    this.entriesMax = entriesMax;
    this.entriesPerIdentityMax = entriesPerIdentityMax;
  }

  /** To be called after every executed command, but not after a deduplicated retry. */
  public void record(Command command, Reply reply) {
    Progress now = replica.progress();
    CommandKind<?, ?> kind = kinds.apply(command);
    if (kind.audit().covers(command, now.accessEnabled() || !now.caller().isEmpty())) {
      append(
          AuditEntries.describe(kind, command, reply, replica.fleets())
              .setPosition(now.position())
              .setWallMillis(now.wallMillis())
              .setIdentity(now.caller()));
    }
  }

  /** The state continues from an older position, so entries after that one may have been lost. */
  public void recordRestore(String action, long lastPosition) {
    Progress now = replica.progress();
    append(
        AuditEntry.newBuilder()
            .setAction(action)
            .setTarget("position " + lastPosition)
            .setPosition(now.position())
            .setWallMillis(now.wallMillis())
            .addDetails(
                Detail.newBuilder()
                    .setKey("paused")
                    .setValue(Boolean.toString(now.restoreTerms().getPaused())))
            .addDetails(
                Detail.newBuilder()
                    .setKey("unknown_effects")
                    .setValue(Boolean.toString(now.restoreTerms().getUnknownEffects()))));
  }

  void append(AuditEntry.Builder entry) {
    DiskTable<AuditEntry> table = replica.fleets().add(Fleets.CLUSTER).table(FleetTable.AUDIT);
    byte[] own = AuditKeys.byIdentity(entry.getIdentity()).build();
    long sequence =
        1
            + table
                .freeze()
                .scan(own, own, IndexKey.after(own), true)
                .findFirst()
                .map(AuditEntry::getSequence)
                .orElse(0L);
    // Jumps past the numbers that a restore has lost. The remainder still counts the entries.
    long floor =
        replica.progress().hasSafeguards()
            ? replica.progress().restoredPosition() / ENTRIES_MAX * ENTRIES_MAX
            : 0;
    if (sequence < floor) {
      sequence = floor + sequence % ENTRIES_MAX;
    }
    table.insert(id(entry), entry.setSequence(sequence).build());
    AuditEntry oldestOwn = table.first(own);
    if ((sequence - oldestOwn.getSequence()) % ENTRIES_MAX >= entriesPerIdentityMax) {
      table.remove(id(oldestOwn));
    } else if (table.size() > entriesMax) {
      table.remove(id(table.first(AuditKeys.all().build())));
    }
  }

  private static String id(AuditEntryOrBuilder entry) {
    return Long.toString(entry.getPosition());
  }
}
