package io.caxton.testkit;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.TaskContext;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.Label;
import io.caxton.v1.Task;
import java.time.Duration;
import java.util.List;

/** The context of a replayed handler. Its lease never ends. */
record ReplayedTask(Task task, Run recorded) implements TaskContext {
  @Override
  public String taskId() {
    return task.getId();
  }

  @Override
  public String queue() {
    return task.getQueue();
  }

  @Override
  public int attempt() {
    return Math.max(1, task.getAttempt());
  }

  @Override
  public long fence() {
    return task.getFence();
  }

  @Override
  public ByteString payload() {
    return task.getPayload();
  }

  @Override
  public List<Label> labels() {
    return task.getLabelsList();
  }

  @Override
  public String orderingKey() {
    return task.getOrderingKey();
  }

  @Override
  public String fairnessKey() {
    return task.getFairnessKey();
  }

  @Override
  public String progress() {
    return task.getProgress();
  }

  @Override
  public String compensatesTaskId() {
    return task.getCompensatesTaskId();
  }

  @Override
  public Duration timeLeft() {
    return Duration.ofHours(1);
  }

  @Override
  public boolean cancelled() {
    return false;
  }

  @Override
  public boolean taskCancelled() {
    return false;
  }

  @Override
  public boolean extend(Duration lease) {
    return true;
  }

  @Override
  public boolean extend(Duration lease, String progress) {
    return true;
  }

  @Override
  public void writeOnCompletion(DocumentWrite document) {}
}
