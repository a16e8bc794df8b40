package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.index.WaitKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.table.IndexKey;
import io.caxton.state.task.Grants;
import io.caxton.state.task.RunGrants;
import io.caxton.state.wait.Suspensions;
import io.caxton.state.wait.Waits;
import io.caxton.v1.Agent;
import io.caxton.v1.AwaitOutcomes;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.ResumeRun;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunOutcomes;
import io.caxton.v1.RunResult;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredRunOrBuilder;
import io.caxton.v1.StoredSuspension;
import io.caxton.v1.Task;
import java.util.Iterator;
import java.util.Optional;

/** Applies the items with which a handler learns its run's outcomes, suspends it and resumes it. */
record AwaitItems(Replica replica, Waits waits, RunStore runs, RunGrants grants) {
  void await(Fleet fleet, Agent agent, RunItem item, RunResult.Builder result, int replyBytes) {
    AwaitOutcomes awaits = item.getAwaits();
    StoredRun.Builder run =
        replica.work().read(runs.rows.get(fleet, result.getRunId())).toBuilder();
    Optional<String> missing =
        awaits.getKeysList().stream()
            .filter(key -> !runs.effects.exists(fleet, run.getId(), key))
            .findFirst();
    if (missing.isPresent()) {
      result.setRefusal(Refusals.notFound("run entry", fleet.name(), missing.get()));
      // The earlier wait stays, and the item's action may have ended it.
      runs.wakeups.resumeAfterwards(fleet, run.getId());
      return;
    }
    String subject = run.getSubject();
    boolean blocked = awaits.getBlocked() && waits.isBlocked(fleet, subject);
    boolean dropsWaits = !blocked && waits.isWaiting(fleet, subject);
    if (dropsWaits) {
      waits.clear(fleet, subject);
    }
    run.clearAwaited().clearAwaitedToken().setAwaitsMore(awaits.getMore());
    RunOutcomes.Builder outcomes = outcomes(fleet, run, awaits.getSeen(), replyBytes);
    // A handler that has yet to see an outcome may be about to stop waiting for a signal.
    boolean settled =
        outcomes.getEntriesCount() == 0
            && runs.wakeups.evaluate(fleet, run.addAllAwaited(awaits.getKeysList()), 0);
    runs.rows.put(fleet, run.build());
    if (run.getOutcomes() > outcomes.getLast()) {
      outcomes = outcomes(fleet, run, awaits.getSeen(), replyBytes);
    }
    outcomes.setUnblocked(awaits.getBlocked() && !blocked);
    if (awaits.hasSuspend()
        && !settled
        && !outcomes.getUnblocked()
        && run.getOutcomes() == awaits.getSeen()) {
      if (!blocked || !awaits.getSuspend().getReason().isEmpty()) {
        waits.add(fleet, subject, describe(fleet, run.getId(), awaits), 0);
      }
      waits.list(
          fleet, subject, runs.wakeups.evaluation(fleet, run).describe(awaits.getKeysList()));
      waits
          .suspensions()
          .begin(fleet, subject, agent, item.getFence(), awaits.getSuspend(), awaits.getSeen());
      if (!item.hasMessage()) {
        grants.release(fleet, fleet.tasks().get(subject));
      }
      outcomes.setSuspended(true);
    } else if (dropsWaits) {
      // The agent may have sent this item before it learned that another one was blocked.
      outcomes.setUnblocked(true);
    }
    result.setOutcomes(outcomes);
  }

  private String describe(Fleet fleet, String runId, AwaitOutcomes awaits) {
    // The prefix keeps a client's text from naming a budget, question or group.
    return awaits.getKeysCount() == 0 || !awaits.getSuspend().getReason().isEmpty()
        ? WaitKeys.RETRY + awaits.getSuspend().getReason() + ')'
        : Entries.waitsFor(runs.effects.find(fleet, runId, awaits.getKeys(0)));
  }

  RunResult.Builder resume(Fleet fleet, Agent agent, RunItem item, int replyBytes) {
    String id = item.getTaskId();
    Optional<StoredSuspension> own =
        waits
            .suspensions()
            .find(fleet, id)
            .filter(
                terms ->
                    terms.getFence() == item.getFence()
                        && Suspensions.isOf(terms, agent.getId(), agent.getEpoch()));
    Task task = replica.work().read(fleet.tasks().get(id));
    if (own.isEmpty()
        || (TaskPhase.isGranted(task)
            && !Suspensions.isOf(own.get(), task.getAgentId(), task.getAgentEpoch()))) {
      return Entries.rejected(
          Refusals.of(ErrorReason.LEASE_LOST, "the run has ended or has continued elsewhere"));
    }
    ResumeRun resume = item.getResume();
    RunResult.Builder result = RunResult.newBuilder().setRunId(task.getRunId());
    // A redelivered grant is extended first, and then belongs to another handler.
    boolean extended =
        task.getLeaseUntilTick() > task.getGrantedTick() + task.getGrantedLeaseMillis();
    if (!resume.getClaim()
        && TaskPhase.isGranted(task)
        && task.getFence() == own.get().getPromptFence()
        && !extended) {
      grants.release(fleet, task);
      return result;
    }
    if (resume.getDelayMillis() != 0) {
      waits.suspensions().evict(fleet, id, own.get(), resume.getDelayMillis());
      return result;
    }
    waits
        .suspensions()
        .wake(
            fleet,
            id,
            resume.getClaim() ? own.get() : own.get().toBuilder().clearExclusive().build());
    if (resume.getClaim()) {
      grants.regrant(fleet, fleet.tasks().get(id), agent);
    }
    Task now = fleet.tasks().get(id);
    if (TaskPhase.isGranted(now)) {
      result.setOutcomes(
          outcomes(
                  fleet,
                  replica.work().read(runs.rows.get(fleet, now.getRunId())),
                  resume.getSeen(),
                  replyBytes)
              .setUnblocked(true)
              .setGrant(Grants.remaining(now, replica.progress().tick())));
    }
    return result;
  }

  private RunOutcomes.Builder outcomes(
      Fleet fleet, StoredRunOrBuilder run, int seen, int replyBytes) {
    return outcomes(fleet, run, seen, replyBytes, Entries.REPLY_BYTES_MAX);
  }

  RunOutcomes.Builder outcomes(
      Fleet fleet, StoredRunOrBuilder run, int seen, int replyBytes, int entryBytes) {
    RunOutcomes.Builder outcomes = RunOutcomes.newBuilder().setLast(run.getOutcomes());
    if (seen < run.getOutcomes()) {
      byte[] prefix = HistoryKeys.outcomes(run.getId()).build();
      byte[] from = HistoryKeys.outcomes(run.getId()).number(seen + 1L).build();
      Iterator<RecordedEffect> entries =
          fleet
              .table(FleetTable.EFFECTS)
              .freeze()
              .scan(prefix, from, IndexKey.after(prefix), false)
              .iterator();
      int bytes = 0;
      while (entries.hasNext()) {
        RecordedEffect entry = Entries.within(entryBytes, replica.work().read(entries.next()));
        outcomes.addEntries(entry);
        bytes += entry.getSerializedSize();
        if (bytes >= replyBytes || replica.work().isExhausted()) {
          return outcomes.setThrough(entry.getOutcome());
        }
      }
    }
    return outcomes.setThrough(run.getOutcomes());
  }
}
