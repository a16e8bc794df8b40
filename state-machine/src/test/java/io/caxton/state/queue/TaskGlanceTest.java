package io.caxton.state.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.order.TaskGlance;
import io.caxton.state.order.TaskPhase;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.List;
import org.junit.jupiter.api.Test;

class TaskGlanceTest {

  @Test
  void shouldTellWhatLiesPackedAsTheMessageDoes() {
    TaskGlance glance = new TaskGlance();
    for (TaskState state : TaskState.values()) {
      if (state == TaskState.UNRECOGNIZED) {
        continue;
      }
      Task task = Task.newBuilder().setState(state).setFinishedTick(7).build();
      for (Task one :
          List.of(
              task,
              task.toBuilder().setRedrivenTo("other").build(),
              task.toBuilder().setSagaId("saga").build(),
              task.toBuilder().setCompensationTaskId("undo").build())) {
        byte[] bytes = one.toByteArray();
        assertThat(glance.at(bytes, 0, bytes.length).isPackedEnded())
            .as("%s", one)
            .isEqualTo(TaskPhase.isFinished(one) && !TaskPhase.isDeadLetter(one));
        assertThat(glance.finishedTick()).isEqualTo(7);
      }
    }
  }
}
