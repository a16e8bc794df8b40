package io.caxton.client.trace;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.NewMessage;
import io.caxton.v1.NewTask;
import io.caxton.v1.SendMessagesRequest;
import io.caxton.v1.SubmitGroupRequest;
import io.caxton.v1.SubmitSagaRequest;
import io.caxton.v1.SubmitTasksRequest;
import java.util.List;
import java.util.Set;

/** Requests for clusters that keep no traces: some refuse them, some take them for content. */
public final class Untraced {

  private Untraced() {}

  /** Whether it has a task or message that names a trace. */
  public static boolean differs(Object request) {
    return switch (request) {
      case SubmitTasksRequest submit -> hasTask(submit.getTasksList());
      case SendMessagesRequest send -> hasMessage(send.getMessagesList());
      case CommitRequest commit ->
          hasTask(commit.getTasksList()) || hasMessage(commit.getMessagesList());
      case SubmitSagaRequest saga ->
          saga.getStepsList().stream().anyMatch(step -> hasTask(List.of(step.getTask())));
      case SubmitGroupRequest group -> hasTask(group.getGroup().getTasksList());
      case AdvanceRunsRequest runs ->
          runs.getItemsList().stream().anyMatch(item -> hasTask(item.getDelegate().getTasksList()));
      default -> false;
    };
  }

  private static boolean hasTask(List<NewTask> tasks) {
    return tasks.stream().anyMatch(task -> !task.getTraceparent().isEmpty());
  }

  private static boolean hasMessage(List<NewMessage> messages) {
    return messages.stream().anyMatch(message -> !message.getTraceparent().isEmpty());
  }

  /** The same without any trace, however deep. */
  public static Message of(Message message) {
    return without(message, Set.of("traceparent", "tracestate"));
  }

  /** The same for a cluster that keeps only the traceparent. */
  public static Message withoutTracestate(Message message) {
    return without(message, Set.of("tracestate"));
  }

  private static Message without(Message message, Set<String> names) {
    Message.Builder plain = message.toBuilder();
    for (FieldDescriptor field : message.getAllFields().keySet()) {
      if (names.contains(field.getName())) {
        plain.clearField(field);
      } else if (field.getJavaType() == JavaType.MESSAGE && field.isRepeated()) {
        for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
          plain.setRepeatedField(
              field, i, without((Message) message.getRepeatedField(field, i), names));
        }
      } else if (field.getJavaType() == JavaType.MESSAGE) {
        plain.setField(field, without((Message) message.getField(field), names));
      }
    }
    return plain.build();
  }
}
