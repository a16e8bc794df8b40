package io.caxton.client.trace;

import io.caxton.v1.CommitRequest;
import io.caxton.v1.NewMessage;
import io.caxton.v1.NewSagaStep;
import io.caxton.v1.NewTask;
import io.caxton.v1.SubmitSagaRequest;
import java.util.List;

/** Tasks and messages in the trace of the calling thread, unless they name one themselves. */
public final class Traced {
  private Traced() {}

  public static NewTask task(NewTask task) {
    String current = CurrentTrace.OF_PROGRAM.traceparent();
    return current.isEmpty() || !task.getTraceparent().isEmpty()
        ? task
        : task.toBuilder()
            .setTraceparent(current)
            .setTracestate(CurrentTrace.OF_PROGRAM.tracestate())
            .build();
  }

  public static List<NewTask> tasks(List<NewTask> tasks) {
    return isInNone() ? tasks : tasks.stream().map(Traced::task).toList();
  }

  public static NewMessage message(NewMessage message) {
    String current = CurrentTrace.OF_PROGRAM.traceparent();
    return current.isEmpty() || !message.getTraceparent().isEmpty()
        ? message
        : message.toBuilder()
            .setTraceparent(current)
            .setTracestate(CurrentTrace.OF_PROGRAM.tracestate())
            .build();
  }

  public static List<NewMessage> messages(List<NewMessage> messages) {
    return isInNone() ? messages : messages.stream().map(Traced::message).toList();
  }

  public static CommitRequest commit(CommitRequest request) {
    if (isInNone() || request.getTasksCount() + request.getMessagesCount() == 0) {
      return request;
    }
    return request.toBuilder()
        .clearTasks()
        .addAllTasks(tasks(request.getTasksList()))
        .clearMessages()
        .addAllMessages(messages(request.getMessagesList()))
        .build();
  }

  public static SubmitSagaRequest saga(SubmitSagaRequest request) {
    if (isInNone()) {
      return request;
    }
    SubmitSagaRequest.Builder traced = request.toBuilder();
    for (NewSagaStep.Builder step : traced.getStepsBuilderList()) {
      step.setTask(task(step.getTask()));
    }
    return traced.build();
  }

  private static boolean isInNone() {
    return CurrentTrace.OF_PROGRAM.traceparent().isEmpty();
  }
}
