package io.caxton.client.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewTask;
import io.caxton.v1.RunItem;
import org.junit.jupiter.api.Test;

class TracedTest {
  private static final String PARENT = "00-" + "a".repeat(32) + "-" + "1".repeat(16) + "-01";

  @Test
  void shouldCarryTracestateExceptToAClusterThatRejectsIt() {
    try (CurrentTrace.Scope trace = CurrentTrace.OF_PROGRAM.enter(PARENT, "b=1,a=2")) {
      NewTask task = Traced.task(NewTask.getDefaultInstance());
      assertThat(task.getTracestate()).isEqualTo("b=1,a=2");
      AdvanceRunsRequest request =
          AdvanceRunsRequest.newBuilder()
              .addItems(RunItem.newBuilder().setDelegate(NewGroup.newBuilder().addTasks(task)))
              .build();
      assertThat(Untraced.differs(request)).isTrue();
      assertThat(Untraced.withoutTracestate(request).toString())
          .contains(PARENT)
          .doesNotContain("tracestate");
    }
  }
}
