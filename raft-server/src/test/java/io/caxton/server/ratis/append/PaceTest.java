package io.caxton.server.ratis.append;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PaceTest {
  private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

  private final Pace pace = new Pace(0);

  @Test
  void shouldLetASpareFollowerRestUntilACommitWaitsForIt() {
    pace.sent(0, false);
    pace.matched(7, 7);
    assertThat(pace.look(5 * MILLI)).isEqualTo(15 * MILLI);
    assertThat(pace.maySendEntries()).isFalse();

    // The other follower has stalled: entry 8 waits for this one.
    pace.look(20 * MILLI);
    assertThat(pace.maySendEntries()).isTrue();
    pace.sent(20 * MILLI, false);
    pace.matched(8, 7);

    pace.look(21 * MILLI);
    assertThat(pace.wantsEntries()).isTrue();
    assertThat(pace.maySendCommit()).isFalse();
  }

  @Test
  void shouldLetANewLeaderKeepItsCommitsForThreeSecondsAtMost() {
    assertThat(pace.mayReplayAlone(2_999 * MILLI)).isTrue();
    assertThat(pace.mayReplayAlone(3_000 * MILLI)).isFalse();
  }

  @Test
  void shouldNotLetOneRestThatCatchesUp() {
    pace.sent(0, true);
    pace.matched(7, 1_000);
    pace.look(MILLI);

    assertThat(pace.maySendEntries()).isTrue();
  }

  @Test
  void shouldRestBrieflyForAsLongAsReadersWait() {
    pace.hurry(0);
    pace.sent(0, false);
    pace.look(MILLI);
    assertThat(pace.maySendCommit()).isTrue();

    pace.sent(5_000 * MILLI, false);
    pace.look(5_001 * MILLI);
    assertThat(pace.maySendCommit()).isFalse();
  }
}
