package io.caxton.jepsen.workload;

import io.caxton.client.CaxtonClient;
import io.caxton.jepsen.client.RawNode;
import io.caxton.jepsen.history.Op;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** What a run gives its workload. Thread-safe. */
public interface Context {
  /** Writes one line of the history. */
  void record(Op op);

  /** A process id that nobody had. */
  int newProcess();

  /** A client of the public library with this time for each call; the run closes it at its end. */
  CaxtonClient client(Duration callTimeout);

  /**
   * Starts a process that is killed at the end of the run. Its standard error goes to workers.log.
   */
  Process start(List<String> command) throws IOException;

  /** One raw connection to each node, in the order of their ids. */
  List<RawNode> nodes();

  /** Derived from the run's seed and this name. */
  Random random(String name);

  /** Several names that no other run on this cluster used: for queues, routes, agents. */
  String prefix();
}
