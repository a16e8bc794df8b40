package io.caxton.state.wait;

import io.caxton.state.conversation.FleetMail;
import io.caxton.state.conversation.InboxStore;
import io.caxton.state.conversation.MailKeys;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.state.index.WaitKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.TaskFollower;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.StoredWait;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Who waits for what. A subject is a task's id, or a message as {@code conversation#seq}. It is
 * marked while an agent still has it, and sleeps once it is given back: so no wake-up is missed
 * between.
 */
public final class Waits implements TaskFollower {

  /** The row of a subject that was woken while an agent had it. That attempt cannot suspend it. */
  private static final String AWAKE = "";

  /** Bounds the work of waking one subject. Further waits replace the one in this slot. */
  private static final int SLOT_MAX = 100;

  /** Bounds the size of a task. Further waits are listed by their kind alone. */
  private static final int NAMED_MAX = 32;

  private final Replica replica;
  private final TaskStore tasks;
  private final InboxStore inboxes;
  private final IndexedRows<StoredWait> rows;
  private final Suspensions suspensions;

  public Waits(Replica replica, TaskStore tasks, InboxStore inboxes) {
    this.replica = replica;
    this.tasks = tasks;
    this.inboxes = inboxes;
    rows = new IndexedRows<>(replica, FleetTable.WAITS, WaitKeys::id);
    suspensions = new Suspensions(replica, rows, this);
  }

  public Suspensions suspensions() {
    return suspensions;
  }

  public static boolean isMessage(String subject) {
    return subject.indexOf('#') >= 0;
  }

  /**
   * The branches of one handler can wait for several things. Below feature level 12, only the last
   * one counts.
   */
  public void add(Fleet fleet, String subject, String what, long amount) {
    if (!replica.progress().hasSafeguards() || !isHeld(fleet, subject)) {
      forget(fleet, subject);
      put(fleet, subject, 0, what, amount);
      mark(fleet, subject, what);
      suspensions.lacksBudget(fleet, subject);
      return;
    }
    List<StoredWait> known = all(fleet, subject);
    if (!isAwake(fleet, subject)) {
      Optional<StoredWait> same =
          known.stream().filter(row -> row.getWhat().equals(what)).findFirst();
      if (same.isEmpty() || amount < same.get().getAmount()) {
        int slot = same.map(StoredWait::getSlot).orElse(Math.min(known.size(), SLOT_MAX));
        put(fleet, subject, slot, what, amount);
      }
    }
    mark(fleet, subject, budgetOr(known, what), List.of(what));
  }

  /** For a wait that ends with {@link #wakeSubject}. Another branch keeps its place at a budget. */
  public void addAwaited(Fleet fleet, String subject, String what) {
    if (replica.progress().hasSafeguards() && isWaiting(fleet, subject)) {
      mark(fleet, subject, budgetOr(all(fleet, subject), what), List.of(what));
    } else {
      add(fleet, subject, what, 0);
    }
  }

  /** Lets searches find a granted task, which is marked already, by these waits too. */
  public void list(Fleet fleet, String subject, List<String> more) {
    if (!more.isEmpty() && !isMessage(subject) && isHeld(fleet, subject)) {
      String what = fleet.tasks().get(subject).getWaitsFor();
      if (!more.equals(List.of(what))) {
        mark(fleet, subject, what, more);
      }
    }
  }

  private static List<String> otherWaits(Task task, String what, List<String> more) {
    List<String> all = new ArrayList<>(task.getAlsoWaitsForList());
    all.add(task.getWaitsFor());
    all.addAll(more);
    Set<String> others = new LinkedHashSet<>();
    for (String each : all) {
      if (!each.isEmpty() && !each.equals(what)) {
        others.add(others.size() < NAMED_MAX ? each : each.split(" ", 2)[0]);
      }
    }
    return List.copyOf(others);
  }

  private List<StoredWait> all(Fleet fleet, String subject) {
    return WaitKeys.waitsOf(subject, id -> replica.work().read(rows.get(fleet, id))).toList();
  }

  /** A budget in the mark makes a suspension give up its reservations. */
  private static String budgetOr(List<StoredWait> known, String what) {
    return known.stream()
        .map(StoredWait::getWhat)
        .filter(name -> name.startsWith(WaitKeys.BUDGET))
        .findFirst()
        .orElse(what);
  }

  /** Whether one of its waits may have been replaced, so that its end would wake nothing. */
  boolean hasOverflowed(Fleet fleet, String subject) {
    return rows.get(fleet, WaitKeys.waitId(subject, SLOT_MAX)) != null;
  }

  private void put(Fleet fleet, String subject, int slot, String what, long amount) {
    rows.put(
        fleet,
        StoredWait.newBuilder()
            .setSubject(subject)
            .setSlot(slot)
            .setWhat(what)
            .setAmount(amount)
            .setOrder(replica.progress().nextOrder())
            .build());
  }

  /** Whether the subject was woken while an agent had it. */
  private boolean isAwake(Fleet fleet, String subject) {
    StoredWait row = rows.get(fleet, subject);
    return row != null && row.getWhat().equals(AWAKE);
  }

  /** Whether it waits for a budget, question or group, and has not been woken since. */
  public boolean isBlocked(Fleet fleet, String subject) {
    return all(fleet, subject).stream().map(StoredWait::getWhat).anyMatch(WaitKeys::blocks);
  }

  /** Ends all waits of the subject. If it was suspended, any agent can now take it. */
  public void clear(Fleet fleet, String subject) {
    forget(fleet, subject);
    mark(fleet, subject, "");
  }

  public boolean isWaiting(Fleet fleet, String subject) {
    return rows.get(fleet, subject) != null;
  }

  /** The smallest amount first, then who came first. */
  public Optional<StoredWait> first(Fleet fleet, String what) {
    return Optional.ofNullable(rows.first(fleet, RowKeys.ownedBy(what)));
  }

  /** Wakes the first; a question or a group has no second. */
  public void wake(Fleet fleet, String what) {
    first(fleet, what).ifPresent(row -> wakeSubject(fleet, row.getSubject()));
  }

  /** Wakes the subject, whatever it waits for. */
  public void wakeSubject(Fleet fleet, String subject) {
    if (replica.progress().hasSafeguards() && isHeld(fleet, subject)) {
      if (isWaiting(fleet, subject)) {
        keepAwake(fleet, subject);
      }
      if (!isMessage(subject)) {
        Task task = fleet.tasks().get(subject);
        replica
            .output()
            .add(
                new Effect.RunChanged(
                    fleet.name(),
                    task.getAgentId(),
                    task.getAgentEpoch(),
                    subject,
                    task.getFence()));
      }
    } else if (isWaiting(fleet, subject)) {
      forget(fleet, subject);
      if (!suspensions.offer(fleet, subject)) {
        mark(fleet, subject, "");
      }
    }
  }

  /** A branch of the running handler can advance, whatever its other branches wait for. */
  public void keepAwake(Fleet fleet, String subject) {
    forget(fleet, subject);
    put(fleet, subject, 0, AWAKE, 0);
    mark(fleet, subject, "");
  }

  private static boolean isHeld(Fleet fleet, String subject) {
    if (!isMessage(subject)) {
      Task task = fleet.tasks().get(subject);
      return task != null && TaskPhase.isGranted(task);
    }
    InboxMessage message = fleet.inbox().get(subject);
    return message != null && message.getDeadTick() == 0 && message.getDeliveredEpoch() != 0;
  }

  @Override
  public void grantEnded(Fleet fleet, Task task) {
    if (endsAwake(fleet, task.getId(), task.getWaitsFor())) {
      Task now = fleet.tasks().get(task.getId());
      if (now != null && !TaskPhase.isFinished(now)) {
        mark(fleet, task.getId(), "");
      }
    }
  }

  public void deliveryEnded(Fleet fleet, InboxMessage message) {
    if (!message.getRunId().isEmpty()) {
      String subject = MailKeys.of(message.getConversationId(), message.getSeq());
      if (endsAwake(fleet, subject, message.getWaitsFor())) {
        mark(fleet, subject, "");
      }
    }
  }

  /**
   * Forgets the wait of an attempt that is not suspended. Returns whether its mark is still set.
   */
  private boolean endsAwake(Fleet fleet, String subject, String mark) {
    StoredWait row = replica.progress().hasSafeguards() ? rows.get(fleet, subject) : null;
    if (row == null || !(mark.isEmpty() || row.getWhat().equals(AWAKE))) {
      return false;
    }
    forget(fleet, subject);
    return !mark.isEmpty();
  }

  public void forget(Fleet fleet, String subject) {
    StoredWait row = rows.get(fleet, subject);
    for (int slot = 1; row != null; slot++) {
      rows.remove(fleet, row);
      row = rows.get(fleet, WaitKeys.waitId(subject, slot));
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
    mark(fleet, subject, what, List.of());
  }

  /** With {@code more}, the task's earlier waits stay listed. */
  private void mark(Fleet fleet, String subject, String what, List<String> more) {
    if (isMessage(subject)) {
      amend(fleet, subject, row -> row.setWaitsFor(what).clearNotBeforeTick());
      return;
    }
    Task task = fleet.tasks().get(subject);
    Task.Builder marked = task.toBuilder().setWaitsFor(what).clearAlsoWaitsFor();
    if (!what.isEmpty() && !more.isEmpty()) {
      marked.addAllAlsoWaitsFor(otherWaits(task, what, more));
    }
    Progress now = replica.progress();
    if (TaskPhase.isGranted(task)) {
      tasks.extend(fleet, marked.build());
    } else if (now.hasSafeguards() && isInBackoff(task)) {
      tasks.amend(
          FleetQueues.of(fleet).get(task.getQueue()),
          task,
          marked.setRevision(now.position()).build());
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

  /** Earlier feature levels left the mark on a task that is delayed for a retry. */
  private boolean isInBackoff(Task task) {
    long farMillis = replica.progress().farTick() - replica.progress().tick();
    return task.getNotBeforeTick() != 0
        && task.getNotBeforeTick() - task.getGrantedTick() < farMillis;
  }
}
