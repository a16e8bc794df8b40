package io.caxton.client.langchain4j;

import com.google.common.cache.CacheBuilder;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.node.ClientEnvironment;
import java.util.Map;

/** Decides whether a replay fails or warns when it cannot restore a tool's change. */
final class LostChanges {
  private static final System.Logger LOG = System.getLogger(RecordedTools.class.getName());
  private static final ClientEnvironment ENVIRONMENT = new ClientEnvironment(System.getenv());
  private static final Map<String, Boolean> WARNED_RUNS =
      CacheBuilder.newBuilder().maximumSize(10_000).<String, Boolean>build().asMap();

  private LostChanges() {}

  static boolean allowed() {
    return ENVIRONMENT.allowsLostChanges();
  }

  /** Returns only if the operator lets the run continue, and then warns once for that run. */
  static void report(Run run, String problem) {
    if (!allowed()) {
      throw reject(run, problem);
    }
    String id = run instanceof LiveRun live ? live.runId() : "";
    if (WARNED_RUNS.put(id, true) == null) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Run " + id + " continues because CAXTON_LOST_CHANGES=warn: " + problem);
    }
  }

  /** Returns if the operator has confirmed that this run's unfinished tools had changed nothing. */
  static void reportRepeat(Run run, String problem) {
    String id = run instanceof LiveRun live ? live.runId() : "";
    if (!ENVIRONMENT.repeatsThreads(id)) {
      report(
          run,
          problem
              + ". If the unfinished tool had not changed it, start the same code with"
              + " CAXTON_REPEAT_THREADS="
              + id
              + " and resume the run");
    }
  }

  static RuntimeException reject(Run run, String problem) {
    return RecordedCall.reject(
        run,
        problem
            + ". If no result depends on the change, start the workers with"
            + " CAXTON_LOST_CHANGES=warn");
  }
}
