package io.caxton.jepsen.bench.workflow;

/** What a workflow does besides its steps, and the size at which it is measured by default. */
enum WorkflowShape {
  STEPS(3, 256, 64),
  /** A child run follows each step. */
  CHILD(500, 8_192, 1),
  /** After each step, the workflow asks its caller for a signal. */
  SIGNAL(500, 8_192, 1),
  /** A durable sleep of 10 ms follows each step. */
  SLEEP(500, 8_192, 1),
  /** Concurrent children take the place of the steps. */
  FANOUT(1_000, 256, 1),
  /** Each step takes two seconds. */
  SLOW(3, 256, 2_000),
  /** Like CHILD, but the last turn waits for a signal, and the worker is killed meanwhile. */
  RECOVERY(3_000, 8_192, 1);

  final int steps;
  final int resultBytes;
  final int callers;

  WorkflowShape(int steps, int resultBytes, int callers) {
    this.steps = steps;
    this.resultBytes = resultBytes;
    this.callers = callers;
  }

  boolean needsSignals() {
    return this == SIGNAL || this == RECOVERY;
  }

  /** A run has at most 10,000 entries. */
  int stepsMax() {
    return switch (this) {
      case STEPS, SLOW -> 100;
      case FANOUT -> 9_999;
      case CHILD, SIGNAL, SLEEP, RECOVERY -> 5_000;
    };
  }
}
