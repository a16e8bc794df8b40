package io.caxton.state.wait;

import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.index.WaitKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.TaskFollower;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.StoredJob;
import io.caxton.v1.StoredSuspension;
import io.caxton.v1.StoredWait;
import io.caxton.v1.Suspend;
import io.caxton.v1.Task;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Remembers which agent still has the handler of a suspended run. A woken run is offered to that
 * agent instead of being granted to it, so an agent that has died costs a short delay but no
 * attempt.
 */
public final class Suspensions implements TaskFollower {
  private static final long OFFER_MILLIS = 2_000;

  /** An agent that has suspended a run so recently is very likely still there. */
  private static final long PROMPT_MILLIS = 200;

  /** How often a run with more waits than the table keeps is woken to check them. */
  private static final long OVERFLOW_MILLIS = 60_000;

  private final Replica replica;
  private final IndexedRows<StoredWait> rows;
  private final Waits waits;
  private BiConsumer<Fleet, String> abandonEffects = (fleet, taskId) -> {};
  private BiConsumer<Fleet, String> resumePromptly = this::notifyAgent;

  Suspensions(Replica replica, IndexedRows<StoredWait> rows, Waits waits) {
    this.replica = replica;
    this.rows = rows;
    this.waits = waits;
    replica
        .backlog()
        .on(
            StoredJob.Kind.KIND_WAKE_PROVISIONAL_RUNS,
            (fleet, instance, cursor) -> endInstance(fleet, instance));
  }

  /**
   * The listener gets the id of a task whose cached effects must no longer count as in progress.
   */
  public void onEffectsAbandoned(BiConsumer<Fleet, String> listener) {
    abandonEffects = listener;
  }

  /** The listener gets an offered task at the end of the command, and must tell its agent. */
  public void onPromptWake(BiConsumer<Fleet, String> listener) {
    resumePromptly = listener;
  }

  public Optional<StoredSuspension> find(Fleet fleet, String subject) {
    return row(fleet, subject).map(StoredWait::getSuspension);
  }

  private Optional<StoredWait> row(Fleet fleet, String subject) {
    return Optional.ofNullable(rows.get(fleet, WaitKeys.suspensionId(subject)));
  }

  public void begin(Fleet fleet, String subject, Agent agent, long fence, Suspend terms, int seen) {
    if (find(fleet, subject)
        .filter(last -> last.getCached() && !isOf(last, agent.getId(), agent.getEpoch()))
        .isPresent()) {
      abandonEffects.accept(fleet, subject);
    }
    row(fleet, subject).ifPresent(row -> end(fleet, row, agent.getId()));
    long wakeMillis = terms.getWakeMillis();
    if ((wakeMillis == 0 || wakeMillis > OVERFLOW_MILLIS) && waits.hasOverflowed(fleet, subject)) {
      wakeMillis = OVERFLOW_MILLIS;
    }
    if (terms.getCached() || terms.getProvisionalMillis() != 0 || wakeMillis != 0) {
      put(
          fleet,
          subject,
          StoredSuspension.newBuilder()
              .setAgentId(agent.getId())
              .setEpoch(agent.getEpoch())
              .setFence(fence)
              .setCached(terms.getCached())
              .setExclusive(terms.getExclusive())
              .setPromptUntilTick(terms.getPrompt() ? replica.progress().tick() + PROMPT_MILLIS : 0)
              .setSeen(seen)
              .setProvisionalWallMillis(after(terms.getProvisionalMillis()))
              .setDueWallMillis(after(wakeMillis)));
    }
  }

  public static boolean isOf(StoredSuspension terms, String agentId, long epoch) {
    return terms.getAgentId().equals(agentId) && terms.getEpoch() == epoch;
  }

  /** The task's own charge may be waiting for what its cached effects have reserved. */
  void lacksBudget(Fleet fleet, String taskId) {
    if (find(fleet, taskId).filter(StoredSuspension::getCached).isPresent()) {
      abandonEffects.accept(fleet, taskId);
    }
  }

  /** Deletes the suspension of a task or message that has ended. */
  public void remove(Fleet fleet, String subject) {
    row(fleet, subject).ifPresent(row -> end(fleet, row, ""));
  }

  /** Returns whether the woken subject stays suspended until its agent resumes it. */
  boolean offer(Fleet fleet, String subject) {
    Optional<StoredSuspension> cached =
        find(fleet, subject).filter(terms -> terms.getCached() && takesWork(fleet, terms));
    cached.ifPresent(
        terms -> {
          put(
              fleet,
              subject,
              terms.toBuilder().setOffered(true).setDueWallMillis(after(OFFER_MILLIS)));
          if (replica.progress().tick() < terms.getPromptUntilTick()) {
            replica.afterwards(() -> resumePromptly.accept(fleet, subject));
          } else {
            notifyAgent(fleet, subject, terms);
          }
        });
    return cached.isPresent();
  }

  public static boolean takesWork(Fleet fleet, StoredSuspension terms) {
    return AgentGuard.checkActive(fleet, fleet.name(), terms.getAgentId(), terms.getEpoch())
            .isEmpty()
        && fleet.agents().get(terms.getAgentId()).getState() != AgentState.AGENT_STATE_DRAINING;
  }

  /** Lets any agent claim the task. */
  public void wake(Fleet fleet, String taskId, StoredSuspension terms) {
    put(
        fleet,
        taskId,
        terms.toBuilder()
            .clearOffered()
            .clearPromptUntilTick()
            .clearDueWallMillis()
            .clearProvisionalWallMillis());
    Task task = replica.work().read(fleet.tasks().get(taskId));
    if (!TaskPhase.isGranted(task) && !task.getWaitsFor().isEmpty()) {
      waits.clear(fleet, taskId);
    }
  }

  /** The agent no longer has the handler. The run wakes after the delay at the latest. */
  public void evict(Fleet fleet, String taskId, StoredSuspension terms, long delayMillis) {
    long due = terms.getDueWallMillis() == 0 ? Long.MAX_VALUE : terms.getDueWallMillis();
    put(
        fleet,
        taskId,
        uncache(fleet, taskId, terms).setDueWallMillis(Math.min(due, after(delayMillis))));
  }

  private StoredSuspension.Builder uncache(Fleet fleet, String taskId, StoredSuspension terms) {
    if (terms.getCached()) {
      abandonEffects.accept(fleet, taskId);
    }
    return terms.toBuilder().clearCached().clearExclusive();
  }

  public boolean sweepFirst() {
    return rows.sweepFirst(this::due);
  }

  private void due(Fleet fleet, StoredWait row) {
    String subject = row.getSubject();
    if (row.getSuspension().getOffered()) {
      // Repeating the offer makes up for a lost notice.
      if (!row.getSuspension().getExclusive() || !offer(fleet, subject)) {
        wake(fleet, subject, row.getSuspension());
      }
      return;
    }
    if (Waits.isMessage(subject)) {
      rows.remove(fleet, row);
    } else {
      put(fleet, subject, row.getSuspension().toBuilder().clearDueWallMillis());
    }
    waits.wakeSubject(fleet, subject);
  }

  public void rebuild(Fleet fleet) {
    rows.rebuild(fleet);
  }

  @Override
  public Optional<Agent> notifyOwner(Fleet fleet, Task task) {
    Optional<StoredSuspension> own =
        find(fleet, task.getId()).filter(terms -> terms.getExclusive() && takesWork(fleet, terms));
    own.ifPresent(terms -> notifyAgent(fleet, task.getId(), terms));
    return own.map(terms -> fleet.agents().get(terms.getAgentId()));
  }

  @Override
  public void grantEnded(Fleet fleet, Task task) {
    row(fleet, task.getId())
        .filter(row -> row.getSuspension().getFence() != task.getFence())
        .ifPresent(row -> end(fleet, row, task.getAgentId()));
  }

  @Override
  public void taskEnded(Fleet fleet, Task task) {
    if (!task.getRunId().isEmpty()) {
      remove(fleet, task.getId());
    }
  }

  @Override
  public void agentEnded(Fleet fleet, Agent agent) {
    String instance = WaitKeys.instance(agent.getId(), agent.getEpoch());
    if (rows.first(fleet, WaitKeys.dependingOn(instance)) != null) {
      replica.backlog().add(fleet, StoredJob.Kind.KIND_WAKE_PROVISIONAL_RUNS, instance, "");
    }
  }

  private void endInstance(Fleet fleet, String instance) {
    while (!replica.work().isExhausted()) {
      StoredWait row = rows.first(fleet, WaitKeys.dependingOn(instance));
      if (row == null) {
        return;
      }
      StoredSuspension.Builder terms = uncache(fleet, row.getSubject(), row.getSuspension());
      if (terms.getOffered()
          || terms.getProvisionalWallMillis() >= replica.progress().wallMillis()) {
        wake(fleet, row.getSubject(), terms.build());
      } else {
        put(fleet, row.getSubject(), terms.clearProvisionalWallMillis());
      }
    }
    replica.backlog().add(fleet, StoredJob.Kind.KIND_WAKE_PROVISIONAL_RUNS, instance, "");
  }

  /** An agent other than the one that has the task now must drop its cached handler. */
  private void end(Fleet fleet, StoredWait row, String holder) {
    rows.remove(fleet, row);
    if (row.getSuspension().getCached() && !row.getSuspension().getAgentId().equals(holder)) {
      notifyAgent(fleet, row.getSubject(), row.getSuspension());
    }
  }

  public void notifyAgent(Fleet fleet, String taskId) {
    find(fleet, taskId).ifPresent(terms -> notifyAgent(fleet, taskId, terms));
  }

  private void notifyAgent(Fleet fleet, String taskId, StoredSuspension terms) {
    replica.output().add(changed(fleet, taskId, terms));
  }

  public static Effect.RunChanged changed(Fleet fleet, String taskId, StoredSuspension terms) {
    return new Effect.RunChanged(
        fleet.name(), terms.getAgentId(), terms.getEpoch(), taskId, terms.getFence());
  }

  private void put(Fleet fleet, String subject, StoredSuspension.Builder terms) {
    rows.put(
        fleet,
        StoredWait.newBuilder()
            .setSubject(subject)
            .setOrder(replica.progress().nextOrder())
            .setSuspension(terms)
            .build());
  }

  private long after(long millis) {
    return millis == 0 ? 0 : replica.progress().wallMillis() + millis;
  }
}
