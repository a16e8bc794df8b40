package io.caxton.state.task;

/** Why an attempt failed, as it is stored. */
public enum FailureCause {
  FAILED("failed"),
  LEASE_ENDED("lease_ended"),
  AGENT_LOST("agent_lost"),
  AGENT_RESTARTED("agent_restarted"),
  ATTEMPT_TIMEOUT("attempt_timeout"),
  DEADLINE("deadline"),
  START_TIMEOUT("start_timeout"),
  TOTAL_TIMEOUT("total_timeout"),
  CAP_REACHED("cap_reached");

  private final String stored;

  FailureCause(String stored) {
    this.stored = stored;
  }

  /** Never to be changed: it is in logs and snapshots. */
  String stored() {
    return stored;
  }
}
