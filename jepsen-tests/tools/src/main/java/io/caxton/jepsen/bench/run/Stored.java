package io.caxton.jepsen.bench.run;

/**
 * What was acknowledged over the whole run, warm-up included, and what the cluster holds of it,
 * read linearizably after the run.
 */
public record Stored(String what, long acked, long stored) {
  boolean differs() {
    return acked != stored;
  }
}
