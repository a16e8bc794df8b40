package io.caxton.client.trace;

/**
 * What spans and log lines say about a run.
 *
 * @param id of its task; empty in a message handler
 */
public record TracedRun(String fleet, String function, String id, TraceParent caller) {
  public static final TracedRun NONE = new TracedRun("", "", "", new TraceParent("", ""));
}
