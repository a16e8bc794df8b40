package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.state.queue.TaskReads;
import io.caxton.state.table.Keyed;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.Command;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A list continues after a key in a later state without skipping or repeating an item. */
class ContinuedListsTest extends RunFixture {
  @Test
  void shouldContinueAHistoryAfterEachEntryAndAfterAConsumedSignal() {
    send(step("a", "1"));
    send(step("b", "2"));
    signal("s1", "");
    signal("s2", "");
    List<Keyed<RecordedEffect>> all = entries(Keyed.START);
    assertThat(all).extracting(row -> row.item().getKey()).containsExactly("a", "b", "s1", "s2");
    for (int i = 0; i < all.size(); i++) {
      assertThat(entries(all.get(i).key())).isEqualTo(all.subList(i + 1, all.size()));
    }

    send(receive("r"));

    assertThat(entries(all.get(2).key())).containsExactly(all.get(3));
  }

  @Test
  void shouldListTheTasksOfOneCommandOnceAlthoughTheirOrderChanges() {
    AdvanceRunsRequest.Builder children =
        AdvanceRunsRequest.newBuilder().setAgentId(agent.getId()).setEpoch(agent.getEpoch());
    for (String key : List.of("a", "b", "c")) {
      children.addItems(child(key, false).setTaskId("t").setFence(grant.getFence()));
    }
    replica.apply(Command.newBuilder().setAdvanceRuns(children));
    List<Keyed<Task>> all = tasks(Keyed.START);
    assertThat(all).hasSize(4);

    kill(grantChild());
    replica.submit("later");

    assertThat(tasks(all.get(1).key())).isEqualTo(all.subList(2, 4));
  }

  private List<Keyed<Task>> tasks(ByteString after) {
    return TaskReads.scan(replica.machine.freeze(), "", TaskFilter.getDefaultInstance())
        .list(after)
        .toList();
  }

  private List<Keyed<RecordedEffect>> entries(ByteString after) {
    return HistoryReads.entries(
            fleet(), replica.task("t").getRunId(), GetRunRequest.getDefaultInstance(), after)
        .toList();
  }
}
