package io.caxton.state.conversation;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.InboxKeys;
import io.caxton.state.replica.Replica;
import io.caxton.state.replica.StoredTimers;
import io.caxton.state.replica.WorkLimit;
import io.caxton.state.route.Ask;
import io.caxton.state.table.DiskTable;
import io.caxton.v1.InboxMessage;

/**
 * Writes inbox rows together with their index keys, counters and timers. The messages of one
 * conversation that wait for one agent form a lane, and only its first message is indexed as ready.
 */
final class InboxRows {
  private final Replica replica;
  private final StoredTimers<InboxMessage> timers;

  InboxRows(Replica replica) {
    this.replica = replica;
    timers = new StoredTimers<>(replica.deadlines().work(), FleetTable.INBOX, InboxKeys.TIMER);
  }

  StoredTimers<InboxMessage> timers() {
    return timers;
  }

  /**
   * Replaces a row.
   *
   * @param before null for a new message
   * @param after null to remove the message
   */
  void write(Fleet fleet, InboxMessage before, InboxMessage after) {
    replica.fleets().touch(fleet);
    FleetMail mail = FleetMail.of(fleet);
    boolean moves =
        before == null || after == null || !before.getToAgent().equals(after.getToAgent());
    count(mail, before, -1, moves);
    count(mail, after, 1, moves);
    mail.inboxWrites++;
    replica.work().add(WorkLimit.ROW_OVERHEAD_BYTES);
    if (before != null) {
      remove(fleet.inbox(), before);
    }
    if (after != null) {
      add(fleet.inbox(), after);
    }
    if (hasTimer(before) || hasTimer(after)) {
      timers.refresh(fleet);
    }
  }

  /**
   * Base and delta files store no index keys, so none of their rows is loaded as a lane's first.
   */
  void rebuild(Fleet fleet) {
    DiskTable<InboxMessage> inbox = fleet.inbox();
    for (InboxMessage row : inbox.freeze().resident().values()) {
      if (row.equals(firstInLane(inbox, row))) {
        put(inbox, row, true);
      }
    }
    timers.refresh(fleet);
  }

  private static void count(FleetMail mail, InboxMessage row, int by, boolean moves) {
    if (row == null) {
      return;
    }
    if (row.getDeliveredEpoch() != 0) {
      mail.mailbox(row.getToAgent()).deliveredCount().add(by);
    }
    if (row.getDeadTick() != 0) {
      mail.mailbox(row.getToAgent()).deadCount().add(by);
    } else if (moves && row.getToAgent().isEmpty()) {
      mail.providers().changeUnrouted(row, by);
    } else if (moves) {
      mail.providers()
          .changeLoad(mail.mailbox(row.getToAgent()), Ask.nameOf(row.getToCapability()), by);
    }
  }

  private static void remove(DiskTable<InboxMessage> inbox, InboxMessage row) {
    inbox.remove(MailKeys.of(row));
    InboxMessage next = firstInLane(inbox, row);
    if (next != null && next.getSeq() > row.getSeq()) {
      put(inbox, next, true);
    }
  }

  private static void add(DiskTable<InboxMessage> inbox, InboxMessage row) {
    InboxMessage other = firstInLane(inbox, row);
    boolean leads = other == null || row.getSeq() < other.getSeq();
    if (leads && other != null) {
      put(inbox, other, false);
    }
    put(inbox, row, leads);
  }

  private static InboxMessage firstInLane(DiskTable<InboxMessage> inbox, InboxMessage row) {
    return InboxKeys.isInLane(row) ? inbox.first(InboxKeys.lane(row).build()) : null;
  }

  private static void put(DiskTable<InboxMessage> inbox, InboxMessage row, boolean leads) {
    inbox.put(MailKeys.of(row), row, InboxKeys.of(row, leads));
  }

  private static boolean hasTimer(InboxMessage row) {
    return row != null && InboxKeys.dueTick(row) != Long.MAX_VALUE;
  }
}
