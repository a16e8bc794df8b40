package io.caxton.state.wait;

import io.caxton.state.conversation.FleetMail;
import io.caxton.state.conversation.InboxStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.TaskFollower;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.StoredWait;
import io.caxton.v1.Task;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Who waits for what. A subject is a task's id, or a message as {@code conversation#seq}. It is
 * marked while an agent still has it, and sleeps once it is given back: so no wake-up is missed
 * between.
 */
public final class Waits implements TaskFollower {

  private final Replica replica;
  private final TaskStore tasks;
  private final InboxStore inboxes;
  private final IndexedRows<StoredWait> rows;

  public Waits(Replica replica, TaskStore tasks, InboxStore inboxes) {
    this.replica = replica;
    this.tasks = tasks;
    this.inboxes = inboxes;
    rows = new IndexedRows<>(replica, FleetTable.WAITS, StoredWait::getSubject);
  }

  public static boolean isMessage(String subject) {
    return subject.indexOf('#') >= 0;
  }

  /** In place of what it waited for before. */
  public void add(Fleet fleet, String subject, String what, long amount) {
    forget(fleet, subject);
    rows.put(
        fleet,
        StoredWait.newBuilder()
            .setSubject(subject)
            .setWhat(what)
            .setAmount(amount)
            .setOrder(replica.progress().nextOrder())
            .build());
    mark(fleet, subject, what);
  }

  /** The smallest amount first, then who came first. */
  public Optional<StoredWait> first(Fleet fleet, String what) {
    return Optional.ofNullable(rows.first(fleet, RowKeys.ownedBy(what)));
  }

  /** Wakes the first; a question or a group has no second. */
  public void wake(Fleet fleet, String what) {
    first(fleet, what)
        .ifPresent(
            row -> {
              rows.remove(fleet, row);
              mark(fleet, row.getSubject(), "");
            });
  }

  /** Wakes the subject, whatever it waits for. */
  public void wakeSubject(Fleet fleet, String subject) {
    if (rows.get(fleet, subject) != null) {
      forget(fleet, subject);
      mark(fleet, subject, "");
    }
  }

  public void forget(Fleet fleet, String subject) {
    StoredWait row = rows.get(fleet, subject);
    if (row != null) {
      rows.remove(fleet, row);
    }
  }

  @Override
  public void taskEnded(Fleet fleet, Task task) {
    if (!task.getWaitsFor().isEmpty()) {
      forget(fleet, task.getId());
    }
  }

  /** Changes a message, unless it is done or was put aside. */
  public void amend(Fleet fleet, String subject, UnaryOperator<InboxMessage.Builder> change) {
    InboxMessage row = fleet.inbox().get(subject);
    if (row != null && row.getDeadTick() == 0) {
      inboxes.amend(
          FleetMail.of(fleet).conversation(row.getConversationId()).message(row.getSeq()),
          change.apply(row.toBuilder()).build());
    }
  }

  private void mark(Fleet fleet, String subject, String what) {
    if (isMessage(subject)) {
      amend(fleet, subject, row -> row.setWaitsFor(what).clearNotBeforeTick());
      return;
    }
    Task task = fleet.tasks().get(subject);
    Task.Builder marked = task.toBuilder().setWaitsFor(what);
    Progress now = replica.progress();
    if (TaskPhase.isGranted(task)) {
      tasks.extend(fleet, marked.build());
    } else {
      tasks.replace(
          FleetQueues.of(fleet).get(task.getQueue()),
          task,
          marked
              .clearNotBeforeTick()
              .setOrder(now.nextOrder())
              .setRevision(now.position())
              .build());
    }
  }
}
