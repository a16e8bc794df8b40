package io.caxton.state.conversation;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.ObligationKeys;
import io.caxton.state.replica.Replica;
import io.caxton.state.replica.StoredTimers;
import io.caxton.v1.Obligation;

/** The one way to change obligations: keeps table, indexes and deadlines together. */
public final class ObligationStore {
  private final Replica replica;

  private final StoredTimers<Obligation> timers;

  public ObligationStore(Replica replica) {
    this.replica = replica;
    timers =
        new StoredTimers<>(
            replica.deadlines().work(), FleetTable.OBLIGATIONS, ObligationKeys.TIMER);
  }

  StoredTimers<Obligation> timers() {
    return timers;
  }

  /** Somebody owes an answer from here on. */
  public void add(Fleet fleet, Obligation row) {
    FleetMail.of(fleet).mailbox(row.getCreditor()).owedCount().add(1);
    put(fleet, row);
    changed(fleet, row);
  }

  /** It has its answer, or will get none. */
  public void end(Fleet fleet, Obligation row) {
    FleetMail.of(fleet).mailbox(row.getCreditor()).owedCount().add(-1);
    fleet.obligations().remove(MailKeys.of(row.getConversationId(), row.getSeq()));
    changed(fleet, row);
  }

  /** Another agent owes the answer, or for now none: the empty name. */
  void move(Fleet fleet, Obligation row, String debtor) {
    put(fleet, row.toBuilder().setDebtor(debtor).build());
  }

  private void changed(Fleet fleet, Obligation row) {
    replica.fleets().touch(fleet);
    if (row.getReplyByTick() != 0) {
      timers.refresh(fleet);
    }
  }

  private static void put(Fleet fleet, Obligation row) {
    fleet.obligations().put(MailKeys.of(row.getConversationId(), row.getSeq()), row);
  }
}
