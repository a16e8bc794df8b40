package io.caxton.server.ratis.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.ratis.leader.Succession.Standing;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

class SuccessionTest {
  private static Standing standing(String nodeId, long term, long lastTerm, long lastIndex) {
    return new Standing(nodeId, term, TermIndex.valueOf(lastTerm, lastIndex));
  }

  @Test
  void shouldLetExactlyOneOfTwoStand() {
    Standing first = standing("n1", 4, 4, 10);

    for (Standing behind :
        List.of(standing("n0", 4, 4, 9), standing("n0", 4, 3, 11), standing("n2", 4, 4, 10))) {
      assertThat(Succession.isFirst(first, List.of(behind), 3)).as("before %s", behind).isTrue();
      assertThat(Succession.isFirst(behind, List.of(first), 3)).as("%s", behind).isFalse();
    }
  }

  @Test
  void shouldNotStandWithoutAMajority() {
    Standing own = standing("n1", 4, 4, 10);
    Standing other = standing("n2", 4, 4, 9);

    assertThat(Succession.isFirst(own, List.of(), 3)).isFalse();
    assertThat(Succession.isFirst(own, List.of(other), 4)).isFalse();
    assertThat(Succession.isFirst(own, List.of(other, standing("n3", 4, 4, 9)), 5)).isTrue();
  }

  @Test
  void shouldNotDisturbAnElectionThatHasBegun() {
    assertThat(Succession.isFirst(standing("n1", 4, 4, 10), List.of(standing("n2", 5, 4, 9)), 3))
        .isFalse();
  }
}
