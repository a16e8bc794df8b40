package io.caxton.client.agent.life;

import io.caxton.client.agent.AttemptEnd;
import io.caxton.client.agent.AttemptEnd.Kind;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Counts each attempt that has ended, notifies the agent's listener, and drops the grant. */
final class AttemptEnds {
  private static final long LOOK_UP_SECONDS = 5;

  private AttemptEnds() {}

  static void completed(AgentLife agent, RunningTask run) {
    agent.counters().completed.increment();
    settle(agent, run, () -> end(run, Kind.COMPLETED, ""));
  }

  static void failed(AgentLife agent, RunningTask run, String message, TaskState state) {
    agent.counters().failed.increment();
    settle(agent, run, () -> end(run, Kind.FAILED, withState(message, state)));
  }

  static void released(AgentLife agent, RunningTask run, String reason, TaskState state) {
    agent.counters().released.increment();
    settle(agent, run, () -> end(run, Kind.RELEASED, withState(reason, state)));
  }

  /** The task gets another grant later, so this one is dropped before the listener has run. */
  static void parked(AgentLife agent, RunningTask run) {
    agent.counters().released.increment();
    AttemptEnd end = end(run, Kind.RELEASED, "the run is suspended");
    agent.runs().settled(run);
    notify(agent, run, () -> end, () -> {});
  }

  /** The cluster ended the attempt, so only the stored task says why. */
  static void lost(AgentLife agent, RunningTask run) {
    agent.counters().lost.increment();
    settle(
        agent,
        run,
        () ->
            agent
                .config()
                .client()
                .fleet(agent.config().fleet())
                .tasks()
                .get(run.taskId())
                .thenApply(task -> recordedIn(task, run))
                .orTimeout(LOOK_UP_SECONDS, TimeUnit.SECONDS)
                .exceptionally(failure -> end(run, Kind.LOST, "its outcome could not be read"))
                .join());
  }

  private static AttemptEnd recordedIn(Task task, RunningTask run) {
    for (FailedAttempt failure : task.getFailuresList()) {
      if (failure.getFence() == run.fence()) {
        Kind kind =
            switch (failure.getCause()) {
              case "attempt_timeout", "total_timeout" -> Kind.TIMED_OUT;
              case "failed" -> Kind.FAILED;
              default -> Kind.LOST;
            };
        String detail = kind == Kind.FAILED ? failure.getMessage() : failure.getCause();
        return end(run, kind, withState(detail, task.getState()));
      }
    }
    if (task.getState() == TaskState.TASK_STATE_COMPLETED && task.getFence() == run.fence()) {
      return end(run, Kind.COMPLETED, "");
    }
    return task.getState() == TaskState.TASK_STATE_CANCELLED
        ? end(run, Kind.CANCELLED, "")
        : end(run, Kind.LOST, "the agent no longer holds its lease");
  }

  private static String withState(String detail, TaskState state) {
    return state == TaskState.TASK_STATE_DEAD ? detail + " (the task is DEAD)" : detail;
  }

  private static AttemptEnd end(RunningTask run, Kind kind, String detail) {
    return new AttemptEnd(run.taskId(), run.attempt(), kind, detail);
  }

  /** The grant is dropped last, so that closing the agent waits for the listener. */
  private static void settle(AgentLife agent, RunningTask run, Supplier<AttemptEnd> end) {
    notify(agent, run, end, () -> agent.runs().settled(run));
  }

  private static void notify(
      AgentLife agent, RunningTask run, Supplier<AttemptEnd> end, Runnable then) {
    Optional<Consumer<AttemptEnd>> listener = agent.config().onAttemptEnd();
    if (listener.isEmpty()) {
      then.run();
      return;
    }
    Thread.startVirtualThread(
        () -> {
          try {
            listener.get().accept(end.get());
          } catch (RuntimeException e) {
            AgentLife.LOG.log(Level.WARNING, "onAttemptEnd failed for task " + run.taskId(), e);
          } finally {
            then.run();
          }
        });
  }
}
