package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.fleet.FleetTable;
import io.caxton.v1.Grant;
import io.caxton.v1.Suspend;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LargeJoinTest extends RunFixture {
  @ParameterizedTest
  @ValueSource(strings = {"forward", "backward", "shuffled"})
  void shouldReadAJoinOnlyAFewTimes(String order) {
    String[] members = IntStream.range(0, 300).mapToObj(i -> "c" + i).toArray(String[]::new);
    for (String member : members) {
      send(child(member, false));
    }
    send(join("all", true, members));
    suspend(keys("all"), Suspend.newBuilder());
    List<Grant> children = new ArrayList<>(replica.grants(agent, members.length, "children"));
    if (order.equals("shuffled")) {
      Collections.shuffle(children, new Random(1));
    }
    Set<String> blockers = new HashSet<>();
    for (Grant child : order.equals("backward") ? children.reversed() : children) {
      assertThat(replica.task("t").getWaitsFor()).isNotEmpty();
      blockers.add(
          fleet().rows(FleetTable.RUNS).get(replica.task("t").getRunId()).getJoinBlockers(0));
      replica.completeOne(agent, child);
    }
    assertThat(blockers).hasSizeLessThan(20);
    assertThat(entry("all").getMembersSettled()).isEqualTo(members.length);
    assertThat(resumes()).isTrue();
  }

  @Test
  void shouldGiveASignalToTheMemberThatIsNext() {
    String[] members = IntStream.range(0, 100).mapToObj(i -> "m" + i).toArray(String[]::new);
    for (String member : members) {
      send(member.equals("m1") ? receive(member) : child(member, false));
    }
    send(join("all", true, members));
    suspend(keys("all"), Suspend.newBuilder());
    replica.completeOne(agent, grantChild());
    signal("", "first");
    assertThat(result("m1")).isEqualTo("first");
  }
}
