package io.caxton.client.agent.effect;

import io.caxton.client.store.References;
import io.caxton.v1.EntryKind;
import io.caxton.v1.Question;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.TaskOutcome;
import java.util.List;

/**
 * Where a {@link LiveRun} reads and records: a cluster, or an exported history in a replay test.
 */
public interface RunLog {
  References references();

  RunResult record(RunItem item);

  void discard(RunItem holder, String key);

  /** Returns the entries with these keys, or the whole history if there are no keys. */
  List<RecordedEffect> entries(String runId, List<String> keys);

  List<RecordedEffect> effects(String runId);

  Question question(String id);

  List<TaskOutcome> outcomes(String groupId);

  /** Called whenever the handler reaches a key, whether or not it is recorded. */
  default void reached(String key, EntryKind kind) {}

  /** Called before a step's code runs, which no write precedes. An exception ends the attempt. */
  default void beforeStep(String key) {}
}
