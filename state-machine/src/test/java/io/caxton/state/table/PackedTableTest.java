package io.caxton.state.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.caxton.state.pack.RowBytes;
import io.caxton.state.testing.Seeds;
import io.caxton.v1.Task;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PackedTableTest {
  private static Task row(String id, long revision, int payloadBytes) {
    return Task.newBuilder()
        .setId(id)
        .setRevision(revision)
        .setPayload(ByteString.copyFrom(new byte[payloadBytes]))
        .build();
  }

  private record View(Map<String, Task> frozen, Map<String, Task> expected) {}

  @Test
  void shouldHoldWhatAHashMapHoldsAndNeverChangeAView() {
    Seeds.each(PackedTableTest.class, Seeds.rounds(6, 30), this::compare);
  }

  /** As an index of them is kept, by a key that their messages hold. */
  private final Map<Long, Long> placesByRevision = new HashMap<>();

  private PackedTable<Task> table(int segmentRowsMax) {
    return new PackedTable<>(
        Task.parser(),
        segmentRowsMax,
        () -> false,
        (row, place) -> assertThat(placesByRevision.put(row.getRevision(), place)).isNotNull());
  }

  private void packed(PackedTable<Task> table, Task row, long place) {
    assertThat(table.at(place)).isEqualTo(row).isEqualTo(table.rowAt(place).parse(Task.parser()));
    placesByRevision.put(row.getRevision(), place);
  }

  @Test
  void shouldKnowTheHighestKeyHoweverItBecameAMessage() {
    PackedTable<Task> table = table(9);

    table.insert("k1", row("k1", 1, 9));
    assertThat(table.contains("k1")).isTrue();
    table.load("k2", row("k2", 2, 9));
    assertThat(table.contains("k2")).isTrue();
    table.insertPacked("k3", row("k3", 3, 9));
    table.replace("k3", row("k3", 4, 9));
    assertThat(table.contains("k3")).isTrue();
    assertThat(table.contains("k4")).isFalse();
  }

  private void compare(long seed) {
    placesByRevision.clear();
    Random random = new Random(seed);
    PackedTable<Task> table = table(random.nextBoolean() ? 1 << 18 : 1 + random.nextInt(200));
    Map<String, Task> model = new HashMap<>();
    Set<String> changed = new HashSet<>();
    List<View> views = new ArrayList<>();
    int keys = 50 + random.nextInt(4_000);
    int payloadMax = 1 + random.nextInt(2_000);
    for (int i = random.nextInt(2_000); i > 0; i--) {
      Task row = row("k" + i, -i, random.nextInt(payloadMax));
      byte[] ids = ("x/" + row.getId() + "/y").getBytes(StandardCharsets.US_ASCII);
      byte[] bytes = row.toByteArray();
      packed(table, row, table.loadPacked(ids, 2, ids.length - 2, bytes, 0, bytes.length));
      model.put(row.getId(), row);
    }
    Set<String> saved = new HashSet<>(model.keySet());
    for (int step = 1; step <= 6_000; step++) {
      String key = "k" + random.nextInt(keys);
      Task row = row(key, step, random.nextInt(payloadMax));
      switch (random.nextInt(100)) {
        case 0 -> views.add(new View(table.freeze(), new HashMap<>(model)));
        case 1 -> {
          changed.removeIf(one -> !saved.contains(one) && !model.containsKey(one));
          assertThat(table.takeChanges().keys()).containsAll(changed);
          changed.clear();
          saved.clear();
          saved.addAll(model.keySet());
        }
        default -> {
          Task before = model.get(key);
          change(random, table, model, key, row);
          if (!Objects.equals(before, model.get(key))) {
            changed.add(key);
          }
        }
      }
      assertThat(table.get(key)).isEqualTo(model.get(key));
      assertThat(table.size()).isEqualTo(model.size());
    }
    placesByRevision.forEach(
        (revision, place) -> assertThat(table.at(place).getRevision()).isEqualTo(revision));
    views.add(new View(table.freeze(), model));
    for (View view : views) {
      check(view);
    }
  }

  private void change(
      Random random, PackedTable<Task> table, Map<String, Task> model, String key, Task row) {
    boolean known = model.containsKey(key);
    Long before = known ? placesByRevision.get(model.get(key).getRevision()) : null;
    switch (random.nextInt(6)) {
      case 0 -> {
        assertThat(table.insert(key, row)).isEqualTo(!known);
        model.putIfAbsent(key, row);
      }
      case 1 -> {
        long place = table.insertPacked(key, row);
        assertThat(place >= 0).isEqualTo(!known);
        model.putIfAbsent(key, row);
        if (!known) {
          packed(table, row, place);
        }
      }
      case 2 -> {
        if (known) {
          table.replace(key, row);
          forget(model.put(key, row));
        } else {
          assertThatThrownBy(() -> table(9).replace(key, row))
              .isInstanceOf(IllegalStateException.class);
        }
      }
      case 3 -> {
        if (known) {
          Task replaced = model.put(key, row);
          placesByRevision.remove(replaced.getRevision());
          packed(table, row, table.replacePacked(key, row));
        } else {
          assertThatThrownBy(() -> table(9).replacePacked(key, row))
              .isInstanceOf(IllegalStateException.class);
        }
      }
      case 4 -> {
        if (before != null) {
          assertThat(table.removeAt(before).parse(Task.parser()))
              .isEqualTo(forget(model.remove(key)));
        }
      }
      default -> assertThat(table.remove(key)).isEqualTo(forget(model.remove(key)));
    }
  }

  private Task forget(Task row) {
    if (row != null) {
      placesByRevision.remove(row.getRevision());
    }
    return row;
  }

  private static void check(View view) {
    assertThat(view.frozen()).hasSameSizeAs(view.expected()).isEqualTo(view.expected());
    assertThat(new HashSet<>(view.frozen().keySet())).isEqualTo(view.expected().keySet());
    view.expected().forEach((key, row) -> assertThat(view.frozen().get(key)).isEqualTo(row));
    assertThat(view.frozen().containsKey("nobody")).isFalse();
    if (view.frozen() instanceof LayeredRows<Task> layered) {
      for (RowBytes row : layered.packed()) {
        assertThat(layered.packed(row.key()).orElseThrow().toByteArray())
            .isEqualTo(view.expected().get(row.key()).toByteArray());
      }
    }
  }

  @Test
  void shouldGiveTheSameViewUntilSomethingChanges() {
    PackedTable<Task> table = table(1 << 18);
    table.insertPacked("a", row("a", 1, 9));
    Map<String, Task> view = table.freeze();
    table.get("a");
    assertThat(table.freeze()).isSameAs(view);
    table.replace("a", row("a", 2, 9));
    assertThat(table.freeze()).isNotSameAs(view).containsEntry("a", row("a", 2, 9));
    assertThat(view).containsEntry("a", row("a", 1, 9));
  }

  @Test
  void shouldForgetSegmentsWhoseRowsAreGone() {
    PackedTable<Task> table = table(1_000);
    for (int i = 0; i < 3_000; i++) {
      Task row = row("t" + i, i, 0);
      packed(table, row, table.insertPacked(row.getId(), row));
      if (i >= 10) {
        forget(table.remove("t" + (i - 10)));
      }
    }
    assertThat(table.size()).isEqualTo(10);
    assertThat(table.get("t2999")).isNotNull();
    // Its segment is gone with its rows.
    assertThatThrownBy(() -> table.at(5)).isInstanceOf(RuntimeException.class);
    assertThat(placesByRevision.values()).allMatch(place -> place >>> 32 >= 2);
  }

  @Test
  void shouldNotKeepSegmentsForTheFewRowsThatStay() {
    PackedTable<Task> table = table(1_000);
    for (int i = 0; i < 100_000; i++) {
      String id = "t" + i;
      Task row = row(id, i, 0);
      packed(table, row, table.insertPacked(id, row));
      if (i % 1_000 != 0) {
        forget(table.remove(id));
      }
    }
    assertThat(table.size()).isEqualTo(100);
    // Each segment had one that stays: a hundred segments, if they did not move.
    assertThat(placesByRevision.values().stream().mapToLong(place -> place >>> 32).distinct())
        .hasSizeLessThan(5);
    placesByRevision.forEach(
        (i, place) -> assertThat(table.at(place)).isEqualTo(row("t" + i, i, 0)));
    assertThat(table.get("t99000")).isEqualTo(row("t99000", 99_000, 0));
  }

  @Test
  void shouldNotKeepWhatIsGoneInTheSegmentThatIsAddedTo() {
    PackedTable<Task> table = table(1 << 18);
    for (long i = 0; i < 100_000; i++) {
      Task row = row("t" + i, i, 0);
      packed(table, row, table.insertPacked(row.getId(), row));
      if (i >= 100) {
        long oldest = placesByRevision.remove(i - 100);
        assertThat(table.removeAt(oldest).parse(Task.parser()).getRevision()).isEqualTo(i - 100);
      }
    }
    assertThat(placesByRevision).hasSize(100);
    assertThat(placesByRevision.values()).anyMatch(place -> place >>> 32 > 0);
    assertThat(table.packedSegments()).isLessThan(5);
  }

  @Test
  void shouldNotKeepLargeRowsThatAreGoneForTheSmallOnesBesideThem() {
    PackedTable<Task> table = table(1_000);
    for (int i = 0; i < 20_000; i++) {
      String large = "large" + i;
      table.insertPacked(large, row(large, -1, 10_000));
      Task row = row("small" + i, i, 0);
      packed(table, row, table.insertPacked(row.getId(), row));
      assertThat(table.remove(large)).isNotNull();
    }
    // Half of the rows stay, but nearly none of the bytes.
    assertThat(table.packedSegments()).isLessThan(20_000 / 1_000 + 5);
    placesByRevision.forEach((i, place) -> assertThat(table.at(place).getRevision()).isEqualTo(i));
    assertThat(table.size()).isEqualTo(20_000);
  }

  @Test
  void shouldBeginSmall() {
    PackedSegment segment = new PackedSegment(0);
    segment.append(new byte[] {'k'}, 0, 1, new byte[9], 0, 9);
    assertThat(segment.at(0).array()).hasSizeLessThanOrEqualTo(8_192);
  }

  @Test
  void shouldTakeWholeRegionsOnlyWhenItHoldsAsMuch() {
    PackedSegment segment = new PackedSegment(0);
    byte[] row = new byte[100_000];
    for (int i = 0; i < 100; i++) {
      segment.append(new byte[] {(byte) i}, 0, 1, row, 0, row.length);
    }
    assertThat(segment.at(40).array().length).isEqualTo(256 << 10);
    assertThat(segment.at(99).array().length).isBetween((4 << 20) - 100, (4 << 20) - 16);
  }

  @Test
  void shouldCountWhatAnArrayOfItsOwnLeavesUnusedBesideIt() {
    PackedSegment segment = new PackedSegment(0);
    byte[] large = new byte[300_000];
    for (int i = 0; i < 100; i++) {
      segment.append(new byte[] {(byte) i, 's'}, 0, 2, large, 0, 9);
      segment.remove(segment.append(new byte[] {(byte) i, 'l'}, 0, 2, large, 0, large.length));
    }
    assertThat(segment.live()).isEqualTo(100);
    // Each small one has an array of its own, of 4 KiB; the last large one is held, too.
    assertThat(segment.heldBytes()).isEqualTo(100 * 4_096 + 300_010);
    assertThat(segment.liveBytes()).isLessThan(100 * 20);
  }

  @Test
  void shouldMoveWhatStaysAlsoWhenRowsOnlyGo() {
    PackedTable<Task> table = table(100);
    for (int i = 0; i < 1_000; i++) {
      Task row = row("t" + i, i, 0);
      packed(table, row, table.insertPacked(row.getId(), row));
    }
    for (long i = 0; i < 1_000; i++) {
      if (i % 10 != 0) {
        assertThat(table.removeAt(placesByRevision.remove(i)).parse(Task.parser()).getRevision())
            .isEqualTo(i);
      }
    }
    assertThat(table.packedSegments()).isLessThan(5);
    placesByRevision.forEach((i, place) -> assertThat(table.at(place).getRevision()).isEqualTo(i));
  }

  @Test
  void shouldNotKeepAnArrayWhoseRowsWereGoneBeforeTheNextOneBegan() {
    PackedSegment segment = new PackedSegment(0);
    byte[] key = {'k'};
    byte[] large = new byte[200_000];
    segment.append(key, 0, 1, new byte[9], 0, 9);
    for (int i = 0; i < 100; i++) {
      segment.remove(segment.append(new byte[] {'a'}, 0, 1, large, 0, large.length));
    }
    assertThat(segment.live()).isEqualTo(1);
    assertThat(segment.heldBytes()).isLessThan(3 * large.length);
    assertThat(segment.at(segment.find("k")).length()).isEqualTo(9);
  }
}
