package io.caxton.server.apart;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.consensus.LogPosition;
import io.caxton.v1.NodeRole;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SplitTest {
  private long millis = 1_000_000;
  private final Split split =
      new Split(2_000, () -> TimeUnit.MILLISECONDS.toNanos(millis), () -> millis);

  @Test
  void shouldNotBeApartWhileItReplaysAndAMajorityAnswers() {
    for (int second = 0; second < 10; second++) {
      assertThat(split.look(replayingLeader(50))).isFalse();
      assertThat(split.isApart()).isFalse();
      millis += 1_000;
    }

    split.look(replayingLeader(2_001));
    assertThat(split.sinceWallMillis()).isEqualTo(millis - 2_001);
  }

  private static ConsensusStatus replayingLeader(long quorumSilenceMillis) {
    return new ConsensusStatus(
        NodeRole.NODE_ROLE_LEADER,
        2,
        false,
        Optional.of("n1"),
        100,
        100,
        LogPosition.NONE,
        quorumSilenceMillis,
        0,
        List.of(),
        true,
        true);
  }
}
