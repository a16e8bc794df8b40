package io.caxton.testkit;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.caxton.client.agent.TaskHandler;
import io.caxton.client.durable.Workflow;
import io.caxton.client.durable.WorkflowHandler;
import io.caxton.text.ReferenceText;
import io.caxton.v1.EntryKind;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Task;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Replays an exported run against new code, without a cluster. The code of steps and effects is
 * never called, but the handler's other code runs, possibly several times.
 *
 * <pre>{@code
 * RunReplay.of(Path.of("refund-A7.json")).against(REFUND, Refunds::handle).assertCompatible();
 * }</pre>
 */
public final class RunReplay {
  /** Above the longest time for which a replay waits for a thread. */
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private static final String EXPORT = "Create it with 'caxton run export TASK'";

  private final GetRunResponse history;
  private final Duration timeout;

  private RunReplay(GetRunResponse history, Duration timeout) {
    this.history = history;
    this.timeout = timeout;
  }

  /** Reads a file that {@code caxton run export TASK} wrote. */
  public static RunReplay of(Path file) {
    try {
      return ofJson(Files.readString(file));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the exported run " + file + ": " + e, e);
    }
  }

  /** Parses the output of {@code caxton run export TASK} or {@link TestCluster#export}. */
  public static RunReplay ofJson(String json) {
    GetRunResponse.Builder history = GetRunResponse.newBuilder();
    try {
      JsonFormat.parser().ignoringUnknownFields().merge(json, history);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("the text is not an exported run. " + EXPORT, e);
    }
    if (!history.getRun().hasTask()
        || !history.getNextPageToken().isEmpty()
        || history.getEntriesList().stream()
            .anyMatch(
                entry ->
                    entry.getTruncated()
                        && entry.getKind() != EntryKind.ENTRY_KIND_BUFFERED_SIGNAL)) {
      throw new IllegalArgumentException(
          "the export does not contain a task and its whole history. " + EXPORT);
    }
    Task task = history.getRun().getTask();
    if (Stream.concat(
            Stream.of(task.getPayload(), task.getResult()),
            history.getEntriesList().stream().map(RecordedEffect::getResult))
        .anyMatch(bytes -> ReferenceText.in(bytes).isPresent())) {
      throw new IllegalArgumentException(
          "the export refers to values in an object store. " + EXPORT + " and --store");
    }
    return new RunReplay(history.build(), TIMEOUT);
  }

  /** Returns a copy with this encoded input, for a finished task whose queue did not keep it. */
  public RunReplay input(byte[] payload) {
    GetRunResponse.Builder changed = history.toBuilder();
    changed.getRunBuilder().getTaskBuilder().setPayload(ByteString.copyFrom(payload));
    return new RunReplay(changed.build(), timeout);
  }

  /**
   * Returns a copy that throws IllegalStateException if one call of the handler takes longer; 90 s
   * by default.
   */
  public RunReplay timeout(Duration limit) {
    return new RunReplay(history, limit);
  }

  /** Replays a workflow's handler. */
  public <I, O> ReplayReport against(Workflow<I, O> workflow, WorkflowHandler<I, O> handler) {
    String recorded = history.getRun().getTask().getQueue();
    if (!recorded.equals(workflow.name())) {
      throw new IllegalArgumentException(
          "the export is a run of workflow '" + recorded + "', not of '" + workflow.name() + "'");
    }
    return against(workflow.taskHandler(handler));
  }

  /** Replays the task handler of an agent. */
  public ReplayReport against(TaskHandler handler) {
    return new HistoryComparison(history, handler, timeout).report();
  }
}
