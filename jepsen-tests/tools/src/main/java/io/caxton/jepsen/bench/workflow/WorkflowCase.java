package io.caxton.jepsen.bench.workflow;

/** One cell of the matrix. The API and the worker connections apply only to Caxton. */
record WorkflowCase(
    WorkflowShape shape, int steps, int resultBytes, int callers, Api api, int workerConnections) {
  enum Api {
    STEP,
    EFFECT
  }

  WorkflowCase forRival() {
    return new WorkflowCase(shape, steps, resultBytes, callers, Api.STEP, 1);
  }
}
