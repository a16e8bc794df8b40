package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.task.read.StuckTasks;
import io.caxton.state.task.read.TaskExplanation;
import io.caxton.v1.Suspend;
import io.caxton.v1.TaskRemark;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class WaitExplanationTest extends RunFixture {
  private List<String> remarks() {
    return TaskExplanation.of(replica.machine.freeze(), "", replica.task("t"), OptionalInt.empty())
        .getRemarksList()
        .stream()
        .map(TaskRemark::getText)
        .toList();
  }

  private long stuck(StuckTasks.Cause cause) {
    return StuckTasks.of(replica.machine.freeze()).count(cause);
  }

  @Test
  void shouldExplainAQuestionAQuotaAndABackoffTogether() {
    String question = send(ask("q")).getChildId();
    send(sleep("call/caxton-retry-2", 40_000));
    suspend(
        keys("call/caxton-retry-2").setBlocked(true),
        Suspend.newBuilder()
            .setWakeMillis(10_000)
            .setReason("it would exceed its stored_bytes quota"));
    assertThat(remarks())
        .containsExactly(
            "The task is waiting for question " + question + ": \"?\".",
            "The task will try again at 2023-11-14T22:13:30Z, without using an attempt. It is"
                + " waiting because of this error: it would exceed its stored_bytes quota",
            "The task will retry \"call\" at 2023-11-14T22:14:00Z, because try 2 did not succeed.",
            "These waits are concurrent, and the task resumes when any of them ends.");
    assertThat(stuck(StuckTasks.Cause.STORAGE_QUOTA)).isOne();
  }

  @Test
  void shouldExplainAnOfferAndCountItIfItNeverEnds() {
    send(receive("a"));
    suspend(keys("a"), Suspend.newBuilder().setCached(true));
    signal("", "");
    assertThat(remarks().getFirst()).contains("wait has ended", agent.getId());
    replica.wallMillis += 120_000;
    replica.openSession();
    assertThat(stuck(StuckTasks.Cause.OVERDUE)).isOne();
    replica.sweep();
    assertThat(stuck(StuckTasks.Cause.OVERDUE)).isZero();
  }
}
