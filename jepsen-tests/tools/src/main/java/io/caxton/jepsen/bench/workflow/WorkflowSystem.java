package io.caxton.jepsen.bench.workflow;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Running servers and a worker process that execute {@link StepChain}. */
interface WorkflowSystem {
  /** Runs one workflow at a time and returns its result. */
  interface Connection extends AutoCloseable {
    String run(String input) throws Exception;

    default void signal(String recipient, String text) throws Exception {
      throw new UnsupportedOperationException();
    }

    @Override
    default void close() throws IOException {}
  }

  /** Prepares for a case, and returns the parameters that only this system has. */
  Map<String, Object> prepare(WorkflowCase work) throws IOException, InterruptedException;

  Connection connect(WorkflowCase work, int caller) throws IOException;

  List<Long> serverPids();

  long workerPid();
}
