package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.client.store.References;
import io.caxton.v1.EntryKind;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.Part;
import io.caxton.v1.Question;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.TaskOutcome;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Where a {@link LiveRun} reads and records: a cluster, or an exported history in a replay test.
 */
public interface RunLog {
  References references();

  RunResult record(RunItem item);

  void discard(RunItem holder, String key);

  /** Returns the entries with these keys, or the whole history if there are no keys. */
  GetRunResponse entries(String runId, List<String> keys);

  /** Returns the results of the items before the first that was not accepted. */
  default List<RunResult> recordInOrder(List<RunItem> items) {
    return items.stream().map(this::record).toList();
  }

  /** Logs that return the same object share what the engine remembers between replays. */
  default Object identity() {
    return this;
  }

  /** Whether the cluster was below feature level 12 at the last write. */
  default boolean isOlder() {
    return false;
  }

  /** Returns the first parts of a task's output. */
  default List<Part> parts(String taskId, long count) {
    return List.of();
  }

  /** Returns how many attempts the task has in all, or 0 if that is unknown. */
  default int attemptsMax(String taskId) {
    return 0;
  }

  Question question(String id);

  List<TaskOutcome> outcomes(String groupId);

  /** Called whenever the handler reaches a key, whether or not it is recorded. */
  default void reached(String key, EntryKind kind) {}

  /** Called when a step or effect has no final outcome. An exception ends the attempt. */
  default void beforeCall(String key) {}

  /** Returns the code to run for a step that has no final outcome. */
  default Callable<ByteString> stepCode(String key, Callable<ByteString> body) {
    beforeCall(key);
    return body;
  }
}
