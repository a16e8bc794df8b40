package io.caxton.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.quota.QuotaReads;
import io.caxton.state.result.ResultSink;
import io.caxton.state.testing.Seeds;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.testing.history.RandomHistory;
import io.caxton.v1.Record;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StoredBytesTest {
  @TempDir Path directory;

  static long[] seeds() {
    return Seeds.of(StoredBytesTest.class, 1);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldKeepUsageAndQuotasAcrossSnapshotsAndCompaction(long seed) {
    RandomHistory history = new RandomHistory(seed);
    Random random = new Random(seed);
    SnapshotChain snapshots = new SnapshotChain(directory, RandomHistory.LIMITS);
    StateMachine live = newest();
    StateMachine stored = newest();
    for (int i = 1; i <= 1_200; i++) {
      Record record = history.next(live.freeze());
      live.apply(
          record,
          (index, result) -> {
            if (result.reply().hasOpenSession()) {
              history.opened(result.reply().getOpenSession().getSessionId());
            }
          });
      stored.apply(record, ResultSink.NONE);
      if (i % 60 == 0) {
        assertThat(QuotaReads.usage(stored.freeze(), ""))
            .isEqualTo(QuotaReads.usage(live.freeze(), ""));
        assertThat(stored.quotas()).isEqualTo(live.quotas());
        assertThat(stored.freeze().digest()).isEqualTo(live.freeze().digest());
        stored = snapshots.next(stored, random);
      }
    }
  }

  private static StateMachine newest() {
    TestReplica replica = new TestReplica(RandomHistory.LIMITS);
    replica.tick = 1;
    replica.wallMillis = 1;
    replica.raiseLevel();
    return replica.machine;
  }
}
