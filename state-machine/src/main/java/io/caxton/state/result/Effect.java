package io.caxton.state.result;

import io.caxton.v1.Agent;
import io.caxton.v1.PlannedTask;
import io.caxton.v1.RunOutcomes;
import io.caxton.v1.Task;
import java.util.List;

/** What the leader has to do after a command was applied. Losing one loses time, never data. */
public sealed interface Effect {
  /**
   * At least one task of the queue that asks for this capability, or for none (""), can be granted:
   * wake whoever waits to claim it.
   */
  record QueueReady(String fleet, String queue, String capability) implements Effect {}

  /**
   * The agent ran as many tasks that ask for some capability as it takes at once, and now runs
   * fewer: wake it if it waits to claim and there is one.
   */
  record AgentFree(String fleet, String agentId) implements Effect {}

  /** Something in the agent's inbox can be delivered: wake whoever receives for it. */
  record InboxReady(String fleet, String agentId) implements Effect {}

  /** The task ended: wake whoever awaits it. */
  record TaskEnded(String fleet, String taskId) implements Effect {}

  /** A task was cancelled while this agent held it: tell the agent to stop its handler. */
  record GrantCancelled(String fleet, String agentId, long epoch, String taskId, long fence)
      implements Effect {}

  /** A run that this agent holds or has cached can continue, or has gone elsewhere. */
  record RunChanged(String fleet, String agentId, long epoch, String taskId, long fence)
      implements Effect {}

  /** The same for a cached run that already has a new grant. */
  record RunResumed(RunChanged run, RunOutcomes outcomes) implements Effect {}

  /** The agent's epoch and all before it are over: close its grant streams. */
  record EpochEnded(String fleet, String agentId, long epoch) implements Effect {}

  /**
   * A task that belongs to a trace was submitted, granted, given back or ended.
   *
   * @param before the default instance if it is new
   * @param tick when it was, by both clocks
   */
  record TaskMoved(Task before, Task after, long tick, long wallMillis) implements Effect {}

  /** What is of low criticality goes on: wake whoever waits to claim. */
  record Resumed() implements Effect {}

  /** The agent's lease ended, and these tasks were taken from it. */
  record AgentLost(String fleet, Agent agent, List<PlannedTask> tasks, long position)
      implements Effect {}

  /** To be counted, nothing more. Counted by the leader that answered it, so each about once. */
  sealed interface Measured extends Effect {}

  /** An agent began to recover. */
  record RecoveryBegun(String fleet, String agentId) implements Measured {}

  /** A recovery that was begun will not be committed: the agent died in it, or left. */
  record RecoveryFailed(String fleet, String agentId) implements Measured {}

  /**
   * An agent has recovered.
   *
   * @param tookMillis from begin to commit
   * @param replayMillis of these, for applying the events; as the agent says
   */
  record Recovered(
      String fleet, String agentId, long tookMillis, long eventsApplied, long replayMillis)
      implements Measured {}

  /** Something that was acknowledged cannot be given back any more. */
  record DataLost(String fleet, String agentId, String cause) implements Measured {}

  /** A checkpoint was saved. */
  record CheckpointSaved(String fleet, String agentId, long sizeBytes) implements Measured {}

  /** For the metrics of a function. Only the leader that answered the command counts it. */
  record RunMeasured(String fleet, String queue, RunMeasure measure) implements Effect {}
}
