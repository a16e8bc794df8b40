package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.langchain4j.service.AiServices;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskState;

/** Helpers for tests that run a {@link LangChain4jProgram}. */
abstract class LangChain4jTestBase extends RunTestBase {
  static ByteString count(AiServices<LangChain4jProgram.Assistant> service) {
    return bytes(String.valueOf(service.build().count("how many?")));
  }

  final String redrive(String id) {
    assertThat(ended(id).getState()).isEqualTo(TaskState.TASK_STATE_DEAD);
    client
        .tasks()
        .change(ChangeTasksRequest.newBuilder().setChange(TaskChange.TASK_CHANGE_REDRIVE).build())
        .join();
    return id;
  }
}
