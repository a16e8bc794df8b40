package io.caxton.client.agent;

/**
 * How an attempt ended in the cluster, which can differ from what its handler returned.
 *
 * @param detail an explanation for a log, or empty; its wording may change
 */
public record AttemptEnd(String taskId, int attempt, Kind kind, String detail) {
  public enum Kind {
    /** The cluster accepted the result. */
    COMPLETED,
    /** The handler threw an exception, or the cluster rejected its result. */
    FAILED,
    /** The attempt reached the task's attempt timeout or total timeout. */
    TIMED_OUT,
    /** The task was returned or suspended without using up an attempt. */
    RELEASED,
    /** The task was cancelled. */
    CANCELLED,
    /** The agent lost its lease, or could not learn the outcome. */
    LOST
  }
}
