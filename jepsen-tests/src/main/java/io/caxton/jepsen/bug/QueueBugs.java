package io.caxton.jepsen.bug;

import io.caxton.state.order.TaskKeys;
import io.caxton.v1.Completion;
import io.caxton.v1.Schedule;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.List;
import net.bytebuddy.asm.Advice;

/** Ordering keys, dead letters, late results and schedules. */
// What is assigned to a parameter here, the altered method returns or goes on with.
@SuppressWarnings("UnusedVariable")
final class QueueBugs {
  private QueueBugs() {}

  /** Of {@code TaskKeys.inLane}: a delayed task sorts behind the others of its key. */
  static final class PassWaiting {
    @Advice.OnMethodExit
    static void exit(@Advice.Argument(0) Task task, @Advice.Return byte[] key) {
      if (task.getNotBeforeTick() != 0) {
        key[TaskKeys.lane(task).build().length] = Byte.MAX_VALUE;
      }
    }
  }

  /** Of {@code TaskKeys.inLane}: a running task sorts behind the others of its key. */
  static final class PassRunning {
    @Advice.OnMethodExit
    static void exit(@Advice.Argument(0) Task task, @Advice.Return byte[] key) {
      if (task.getState() == TaskState.TASK_STATE_RUNNING) {
        key[TaskKeys.lane(task).build().length] = Byte.MAX_VALUE;
      }
    }
  }

  /** Of {@code KeyLanes.requireOneRunning}: the assertion is skipped. */
  static final class RunBeside {
    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean enter() {
      return true;
    }
  }

  /** Of {@code LateResult.isWelcome}: whatever the task's policy, if nobody has it. */
  static final class AnyPolicy {
    @Advice.OnMethodExit
    static void exit(
        @Advice.Argument(0) Task task,
        @Advice.Argument(1) String agentId,
        @Advice.Argument(2) Completion completion,
        @Advice.Return(readOnly = false) boolean welcome) {
      welcome |=
          task.getState() == TaskState.TASK_STATE_PENDING
              && task.getFence() == completion.getFence()
              && task.getAgentId().equals(agentId);
    }
  }

  /** Of {@code TaskStore.replace}: what was redriven does not know it, and can be again. */
  static final class StaysDead {
    @Advice.OnMethodEnter
    static void enter(@Advice.Argument(value = 2, readOnly = false) Task after) {
      if (!after.getRedrivenTo().isEmpty()) {
        after = after.toBuilder().clearRedrivenTo().build();
      }
    }
  }

  /** Of {@code Firing.take}: some instants are passed over in silence. */
  static final class LoseInstant {
    @Advice.OnMethodEnter
    static void enter(@Advice.Argument(value = 0, readOnly = false) List<Long> due) {
      if (due.size() == 1 && Sample.hits(due.getFirst(), 10)) {
        due = List.of();
      }
    }
  }

  /** Of {@code ScheduleStore.isBusy}: some tasks are taken for done as soon as they are there. */
  static final class NotBusy {
    @Advice.OnMethodExit
    static void exit(
        @Advice.Argument(1) Schedule schedule, @Advice.Return(readOnly = false) boolean busy) {
      busy &= !Sample.hits(schedule.getLastTaskId(), 4);
    }
  }
}
