package io.caxton.state.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.limit.ConversationLimits;
import io.caxton.state.limit.Limits;
import io.caxton.state.table.Keyed;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TaskReadsTest {
  private static final int TASKS = 2_500;

  /** Some of the tasks are packed, and rows that were packed move. */
  private final TestReplica replica =
      new TestReplica(
          new Limits(9, 9, 9, 9, 9, 9_999, 16, 1 << 20, 2, ConversationLimits.BUILT_IN));

  private List<Task> list(TaskFilter.Builder filter) {
    return TaskReads.scan(replica.machine.freeze(), "default", filter.build())
        .list(Keyed.START)
        .map(Keyed::item)
        .toList();
  }

  @Test
  void shouldListInTheOrderOfSubmissionFarBehindTheFirstPage() {
    String[] ids = IntStream.range(0, TASKS).mapToObj(i -> "t" + i).toArray(String[]::new);
    for (String id : ids) {
      replica.submit(id);
    }

    TaskScan scan = TaskReads.scan(replica.machine.freeze(), "", TaskFilter.getDefaultInstance());
    replica.submit("later");
    List<Task> tasks = scan.list(Keyed.START).map(Keyed::item).toList();

    assertThat(tasks).hasSize(TASKS);
    assertThat(tasks.subList(0, 1_000)).extracting(Task::getId).startsWith(ids[0], ids[1]);
    assertThat(tasks).extracting(Task::getId).containsExactly(ids);
    assertThat(list(TaskFilter.newBuilder().setIdPrefix("t249")))
        .extracting(Task::getId)
        .startsWith("t249", "t2490")
        .hasSize(11);
  }
}
