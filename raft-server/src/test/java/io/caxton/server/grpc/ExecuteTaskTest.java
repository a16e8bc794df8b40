package io.caxton.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.EmbeddedNode;
import io.caxton.v1.Call;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ExecuteTaskRequest;
import io.caxton.v1.ExecuteTaskResponse;
import io.caxton.v1.NewTask;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.SessionsGrpc;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TasksGrpc;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExecuteTaskTest {
  @Test
  void shouldWaitForTheSameTaskAfterATimeout(@TempDir Path directory) throws Exception {
    try (EmbeddedNode node = EmbeddedNode.start(directory, Instant.now())) {
      ManagedChannel channel =
          Grpc.newChannelBuilder(node.address(), InsecureChannelCredentials.create()).build();
      try {
        long session =
            SessionsGrpc.newBlockingStub(channel)
                .openSession(OpenSessionRequest.getDefaultInstance())
                .getSessionId();
        var tasks = TasksGrpc.newFutureStub(channel);
        Call.Builder call = Call.newBuilder().setSessionId(session).setSequence(1);
        var request =
            ExecuteTaskRequest.newBuilder().setCall(call).setTask(NewTask.getDefaultInstance());
        ExecuteTaskResponse first = tasks.executeTask(request.setWaitMillis(1).build()).get();
        assertThat(first.getFinished()).isFalse();

        var again = tasks.executeTask(request.clearWaitMillis().build());
        tasks
            .changeTasks(
                ChangeTasksRequest.newBuilder().setChange(TaskChange.TASK_CHANGE_CANCEL).build())
            .get();

        assertThat(again.get().getFinished()).isTrue();
        assertThat(again.get().getTask().getId()).isEqualTo(first.getTaskId());
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
