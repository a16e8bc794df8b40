package io.caxton.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.result.Result;
import io.caxton.state.snapshot.SourceTable;
import io.caxton.state.task.read.StuckTasks;
import io.caxton.state.testing.Seeds;
import io.caxton.state.testing.history.RandomHistory;
import io.caxton.state.view.FrozenTable;
import io.caxton.state.view.State;
import io.caxton.v1.Command;
import io.caxton.v1.RaiseFeatureLevel;
import io.caxton.v1.Record;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.StateHeader;
import io.caxton.v1.Sweep;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random histories, applied by replicas that come to the same place by different ways.
 *
 * <p>One seed again: {@code bin/test --only ReplayEqualsLiveTest -Dcaxton.seed=SEED}; longer:
 * {@code -Dcaxton.histories=N}.
 */
class ReplayEqualsLiveTest {
  private static final int RECORDS = 1_500;
  private static final int RECORDS_BETWEEN_LOADS = 50;
  private static final int RECORDS_BETWEEN_SNAPSHOTS = 10;

  /** The invariants read the whole state, so only the long tier checks them after every record. */
  private static final int RECORDS_PER_CHECK = Boolean.getBoolean("caxton.long") ? 1 : 10;

  @TempDir Path directory;

  @Test
  void shouldHaveOneDigestAndOneBehaviourWhateverWayItCameThere() {
    Seeds.each(
        ReplayEqualsLiveTest.class,
        Integer.getInteger("caxton.histories", Seeds.rounds(1, 6)),
        this::run);
  }

  private void run(long seed) {
    RandomHistory history = new RandomHistory(seed);
    Random random = new Random(~seed);
    StateMachine live = new StateMachine(RandomHistory.LIMITS);
    StateMachine replayed = new StateMachine(RandomHistory.LIMITS);
    StateMachine reloaded = new StateMachine(RandomHistory.LIMITS);
    StateMachine chained = new StateMachine(RandomHistory.LIMITS);
    SnapshotChain chain = new SnapshotChain(directory.resolve("seed" + seed), RandomHistory.LIMITS);

    for (int i = 1; i <= RECORDS; i++) {
      Record record = withUpgrade(history.next(live.freeze()), i);
      List<Result> results = apply(live, record);
      assertThat(apply(replayed, record)).isEqualTo(results);
      assertThat(apply(reloaded, record)).isEqualTo(results);
      assertThat(apply(chained, record)).isEqualTo(results);
      for (Result result : results) {
        if (result.reply().hasOpenSession()) {
          history.opened(result.reply().getOpenSession().getSessionId());
        }
      }
      if (i % RECORDS_PER_CHECK == 0) {
        Invariants.check(live);
      }
      assertThat(reloaded.nextDeadlineTick()).isEqualTo(live.nextDeadlineTick());
      assertThat(reloaded.nextScheduleWallMillis()).isEqualTo(live.nextScheduleWallMillis());
      assertThat(chained.nextDeadlineTick()).isEqualTo(live.nextDeadlineTick());
      assertThat(chained.nextDeadlineWallMillis()).isEqualTo(live.nextDeadlineWallMillis());
      if (i % RECORDS_BETWEEN_SNAPSHOTS == 0) {
        chained = chain.next(chained, random);
      }
      if (i % RECORDS_BETWEEN_LOADS == 0) {
        reloaded = Rows.of(reloaded.freeze()).load();
        Invariants.check(reloaded);

        Invariants.check(chained);
        assertThat(reloaded.freeze().digest()).isEqualTo(live.freeze().digest());
        assertThat(chained.freeze().digest()).isEqualTo(live.freeze().digest());
      }
    }
    assertThat(replayed.freeze().digest()).isEqualTo(live.freeze().digest());
    assertThat(chain.tableCompactions()).isPositive();
    checkNoneIsStuck(chained, history.next(live.freeze()));
    checkNoneIsStuck(live, history.next(live.freeze()));
  }

  /** Random upgrades alone may never reach the levels that store rows on disk. */
  private static Record withUpgrade(Record record, int number) {
    if (number != RECORDS / 5 && number != RECORDS / 2) {
      return record;
    }
    int level = number == RECORDS / 2 ? FeatureLevel.NEWEST : FeatureLevel.PACKS;
    return record.toBuilder()
        .addCommands(
            Command.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(level)))
        .build();
  }

  /** Once all that is due has been swept, nothing is left that nothing will move on. */
  private static void checkNoneIsStuck(StateMachine machine, Record next) {
    Command sweep =
        Command.newBuilder().setSweep(Sweep.newBuilder().setItemsMax(1_000_000)).build();
    apply(machine, next.toBuilder().clearCommands().addCommands(sweep).build());
    assertThat(StuckTasks.of(machine.freeze()).examples()).isEmpty();
  }

  private static List<Result> apply(StateMachine machine, Record record) {
    List<Result> results = new ArrayList<>();
    machine.apply(record, (index, result) -> results.add(result));
    return results;
  }

  /** Rows as a snapshot holds them. */
  private static final class Rows {
    private final Map<String, TreeMap<byte[], byte[]>> tables = new HashMap<>();
    private StateHeader header;

    static Rows of(State state) {
      Rows rows = new Rows();
      rows.header = state.header();
      for (FrozenTable<?> table : state.tables()) {
        rows.addAll(table);
      }
      return rows;
    }

    private <K> void addAll(SourceTable<K> table) {
      List<K> keys = new ArrayList<>();
      table.keys().forEach(keys::add);
      keys.sort(table.order());
      assertThat(keys.stream().map(table::keyBytes)).isSortedAccordingTo(Arrays::compareUnsigned);
      assertThat(keys).hasSize((int) table.size());
      put(table, keys);
    }

    private <K> void put(SourceTable<K> table, Collection<K> keys) {
      TreeMap<byte[], byte[]> rows =
          tables.computeIfAbsent(table.name(), name -> new TreeMap<>(Arrays::compareUnsigned));
      for (K key : keys) {
        table
            .valueBytes(key)
            .ifPresentOrElse(
                row -> rows.put(table.keyBytes(key), row), () -> rows.remove(table.keyBytes(key)));
      }
    }

    StateMachine load() {
      StateLoader loader = new StateLoader(RandomHistory.LIMITS);
      loader.begin(SnapshotManifest.newBuilder().setHeader(header).build());
      tables.forEach((name, rows) -> rows.forEach((key, row) -> loader.put(name, key, row)));
      loader.finish();
      return loader.machine();
    }
  }
}
