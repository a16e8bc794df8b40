package io.caxton.state.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import io.caxton.state.pack.FrozenPacks;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.RowDigest;
import io.caxton.state.pack.RowMarks;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.testing.Seeds;
import io.caxton.v1.PackedSection;
import io.caxton.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares a table with a plain map while its rows move between memory and real files. */
class DiskTableTest {
  private static final List<String> PARTITIONS = List.of("", "a", "a\0", "ab", "é", "😀");
  private static final TableSchema<Task> SCHEMA =
      new TableSchema<>(
          "rows",
          Task.parser(),
          400,
          row ->
              List.of(
                  key(row.getQueue(), row.getOrder()), IndexKey.of('i').text(row.getId()).build()),
          Optional.empty());

  @TempDir Path directory;
  private SnapshotStore store;
  private TableContext context;
  private DiskTable<Task> table;
  private final Map<String, Task> model = new HashMap<>();

  @BeforeEach
  void open() throws IOException {
    store = SnapshotStore.open(directory);
    reset();
  }

  private void reset() {
    context = new TableContext(Limits.BUILT_IN, () -> FeatureLevel.TABLES);
    table = new DiskTable<>("fleet", SCHEMA, context);
    model.clear();
  }

  private static byte[] prefix(String partition) {
    return IndexKey.of('p').text(partition).partition().build();
  }

  private static byte[] key(String partition, long order) {
    return IndexKey.of('p').text(partition).partition().number(order).build();
  }

  private void put(String id, String partition, long order, int bytes) {
    Task row =
        Task.newBuilder()
            .setId(id)
            .setQueue(partition)
            .setOrder(order)
            .setPayload(ByteString.copyFrom(new byte[bytes]))
            .build();
    if (order % 2 == 0) {
      table.put(id, row);
    } else {
      table.putEncoded(id, row.toByteArray(), SCHEMA.indexKeys().apply(row));
    }
    model.put(id, row);
  }

  private void install(Optional<PackPart> part) {
    try {
      if (part.isPresent()) {
        part.get().install().accept(store.compact(List.of(part.get()), Pacer.UNLIMITED).getFirst());
      }
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private Optional<PackPart> plan(long bytesMax) {
    return CompactionPlan.of(List.of(table.layers()), false, bytesMax).stream().findFirst();
  }

  private static List<Task> sorted(Map<String, Task> rows, String partition) {
    return rows.values().stream()
        .filter(row -> row.getQueue().equals(partition))
        .sorted(Comparator.comparingLong(Task::getOrder))
        .toList();
  }

  @Test
  void shouldMatchAMapThroughFlushesAndCompactionsAndNeverChangeAView() {
    Seeds.each(DiskTableTest.class, Seeds.rounds(1, 20), this::compare);
  }

  private void compare(long seed) {
    reset();
    Random random = new Random(seed);
    int ids = 50 + random.nextInt(3_000);
    IndexRange<Task> kept = table.range(prefix("a"));
    List<Runnable> checksOfOldViews = new ArrayList<>();
    Optional<PackPart> flush = Optional.empty();
    Optional<PackPart> compaction = Optional.empty();
    for (int round = 0; round < 40; round++) {
      for (int step = random.nextInt(600); step > 0; step--) {
        change(random, "ü" + random.nextInt(ids));
      }
      for (Task head : sorted(model, "a").stream().limit(random.nextInt(80)).toList()) {
        assertThat(kept.first()).isEqualTo(head).isEqualTo(table.first(prefix("a")));
        table.remove(model.remove(head.getId()).getId());
      }

      // Both began before the changes above, and a flush sometimes fails.
      install(random.nextInt(5) == 0 ? Optional.empty() : flush);
      install(compaction);
      flush = table.layers().beginFlush();
      compaction = plan(Long.MAX_VALUE);
      TableView<Task> view = table.freeze();
      Map<String, Task> expected = Map.copyOf(model);
      checksOfOldViews.add(() -> check(view, expected, random));
    }
    install(flush);
    assertThat(context.unsavedBytes()).isZero();
    checksOfOldViews.forEach(Runnable::run);
  }

  private void change(Random random, String id) {
    if (random.nextInt(4) == 0) {
      assertThat(table.remove(id)).isEqualTo(model.remove(id) != null);
    } else {
      put(
          id,
          PARTITIONS.get(random.nextInt(PARTITIONS.size())),
          random.nextLong(Long.MAX_VALUE),
          random.nextInt(200) == 0 ? 20_000 : 20);
    }
    assertThat(table.get(id)).isEqualTo(model.get(id));
  }

  private static void check(TableView<Task> view, Map<String, Task> expected, Random random) {
    assertThat(new HashMap<>(view)).isEqualTo(expected);
    assertThat(expected).isEqualTo(view);
    for (String partition : PARTITIONS) {
      List<Task> all = sorted(expected, partition);
      assertThat(view.scan(prefix(partition)).toList()).isEqualTo(all);
      assertThat(view.count(prefix(partition))).isEqualTo(all.size());
      if (!all.isEmpty()) {
        int high = random.nextInt(all.size());
        int low = random.nextInt(high + 1);
        byte[] from = key(partition, all.get(low).getOrder());
        byte[] to = key(partition, all.get(high).getOrder());
        assertThat(view.scan(prefix(partition), from, to, false).toList())
            .isEqualTo(all.subList(low, high));
        assertThat(view.scan(prefix(partition), from, to, true).toList())
            .isEqualTo(all.subList(low, high).reversed());
      }
    }
    RowDigest digest = new RowDigest("rows", "fleet\0".getBytes(UTF_8));
    assertThat(view.digest(digest))
        .isEqualTo(
            expected.values().stream()
                .mapToLong(row -> digest.of(MemoryRow.parsed(row.getId(), List.of(), row).bytes()))
                .sum());
  }

  @Test
  void shouldReclaimLargeDeletedRowsAmongSmallLiveOnesIfThereIsDiskSpace() {
    for (int i = 0; i < 1_000; i++) {
      put("r" + i, "a", i, i < 10 ? 100_000 : 0);
    }
    install(table.layers().beginFlush());
    assertThat(plan(Long.MAX_VALUE)).isEmpty();
    for (int i = 0; i < 10; i++) {
      table.remove("r" + i);
    }

    assertThat(plan(1_000)).isEmpty();
    install(plan(Long.MAX_VALUE));

    assertThat(table.freeze().segments().getFirst().file().getLengthBytes()).isLessThan(100_000);
    assertThat(plan(Long.MAX_VALUE)).isEmpty();
  }

  @Test
  void shouldCompareKeysAsUnsignedBytes() {
    Random random = new Random(1);
    byte[] common = new byte[30];
    random.nextBytes(common);
    for (int i = 0; i < 10_000; i++) {
      byte[] key = Arrays.copyOf(common, random.nextInt(1, common.length));
      byte[] other = Arrays.copyOf(common, random.nextInt(1, common.length));
      key[random.nextInt(key.length)] = (byte) random.nextInt();
      assertThat(Integer.signum(IndexKey.compare(key, other)))
          .isEqualTo(Integer.signum(Arrays.compareUnsigned(key, other)));
    }
  }

  @Test
  void shouldRecordScatteredDeletionsInOneBitForEachRow() throws IOException {
    for (int i = 0; i < 6_400; i++) {
      put("r" + i, "a", 2L * i, 0);
    }
    install(table.layers().beginFlush());
    for (int i = 0; i < 6_400; i += 2) {
      table.remove("r" + i);
    }

    PackedSection section =
        new FrozenPacks(table.freeze().segments(), List.of(), List.of(), false)
            .kept()
            .getFirst()
            .getSections(0);

    assertThat(section.getGoneBits().size()).isEqualTo(800);
    RowMarks gone = RowMarks.decode(section);
    assertThat(IntStream.range(0, 6_400)).allMatch(row -> gone.has(row) == (row % 2 == 0));
  }
}
