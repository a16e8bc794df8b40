package io.caxton.state.run;

import static io.caxton.state.frame.CommandKind.finishing;
import static io.caxton.state.frame.CommandKind.newWork;
import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.group.GroupStore;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.quota.Demands;
import io.caxton.state.replica.Replica;
import io.caxton.state.task.RunGrants;
import io.caxton.state.wait.Suspensions;
import io.caxton.state.wait.Waits;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.Command;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.SettleEffectRequest;
import io.caxton.v1.SignalTasksRequest;
import java.util.List;

/** What the frame knows of runs. */
public final class RunRoom implements Room {
  public static final List<CommandKind<RunRoom, ?>> COMMANDS =
      List.of(
          finishing(Command::getAdvanceRuns, AdvanceRunsRequest::getCall)
              .policy(RunRoom::footprint, Demand::exempt, Audit.NONE)
              .with(RunChecks::check, room -> room.advance::apply),
          finishing(Command::getDiscardEffect, DiscardEffectRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("subject", "key"))
              .with(RunChecks::discard, room -> room.discard::apply),
          ordinary(Command::getSignalTasks, SignalTasksRequest::getCall)
              .policy(Footprint.BODIES, Demands::of, Audit.NONE)
              .with(HistoryChecks::signal, room -> room.signal::apply),
          finishing(Command::getSettleEffect, SettleEffectRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("subject", "key", "retry"))
              .with(HistoryChecks::settle, room -> room.settle::apply),
          newWork(Command::getForkRun, ForkRunRequest::getCall)
              .policy(
                  Footprint.BY_PRIORITY,
                  Demands::of,
                  Audit.of("task_id", "from_key", "reply.task_id"))
              .with(HistoryChecks::fork, room -> room.fork::apply));

  private final RunStore runs;
  private final Suspensions suspensions;
  private final AdvanceRuns advance;
  private final DiscardEffect discard;
  private final SignalTasks signal;
  private final SettleEffect settle;
  private final ForkRun fork;

  public RunRoom(
      Replica replica,
      TaskStore tasks,
      Waits waits,
      QuestionStore questions,
      GroupStore groups,
      RunStore runs,
      RunGrants grants) {
    suspensions = waits.suspensions();
    this.runs = runs;
    signal = new SignalTasks(replica, tasks, runs);
    settle = new SettleEffect(replica, questions, runs);
    fork = new ForkRun(replica, tasks, questions, groups, runs);
    advance = new AdvanceRuns(replica, tasks, waits, questions, groups, runs, grants);
    discard = new DiscardEffect(replica, questions, groups, runs);
  }

  @Override
  public void rebuild(Fleet fleet) {
    runs.rebuild(fleet);
    suspensions.rebuild(fleet);
  }

  @Override
  public void safeguardsBegan(Fleet fleet) {
    runs.wakeups.wakeSuspended(fleet);
  }

  @Override
  public boolean sweepFirst() {
    return runs.rows.sweepFirst(runs::due) || suspensions.sweepFirst();
  }

  private static Footprint footprint(AdvanceRunsRequest request) {
    return request.getItemsList().stream()
            .allMatch(
                item ->
                    item.hasEnd()
                        || item.hasStep()
                        || item.hasResume()
                        || RunChecks.onlyAwaits(item))
        ? Footprint.RESULTS
        : Footprint.RESULTS_AND_SETUP;
  }
}
