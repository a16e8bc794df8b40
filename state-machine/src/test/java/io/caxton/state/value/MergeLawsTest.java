package io.caxton.state.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.testing.PropertySeeds;
import io.caxton.state.testing.TestValues;
import io.caxton.v1.FieldChange;
import io.caxton.v1.KeptCall;
import io.caxton.v1.MergeRule;
import io.caxton.v1.SharedEntry;
import io.caxton.v1.StoredWriter;
import io.caxton.v1.UpdateValuesRequest;
import io.caxton.v1.VersionVector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import net.jqwik.api.lifecycle.AddLifecycleHook;

/**
 * The laws of the merge, for every rule: a majority and three nodes apart change one field, the
 * nodes now and then hear of each other, and their logs are merged. A failure prints its seed and
 * the smallest such story.
 */
@PropertyDefaults(edgeCases = EdgeCasesMode.NONE)
@AddLifecycleHook(PropertySeeds.class)
class MergeLawsTest {
  private static final int MAJORITY = 3;

  /**
   * @param hears the node that this one copies from first, if it is another one
   * @param wallMillis clocks disagree, and may say the same
   */
  record Move(int node, int hears, int wallMillis, FieldChange change) {}

  @Provide
  Arbitrary<List<Move>> stories() {
    Arbitrary<String> fields =
        Combinators.combine(
                Arbitraries.of("", "map-of-"),
                Arbitraries.of("counter", "set", "newest", "all", "list"))
            .as(String::concat);
    return Arbitraries.frequencyOf(
            Tuple.of(10, fields), Tuple.of(1, Arbitraries.just("undeclared")))
        .flatMap(
            field ->
                Combinators.combine(
                        Arbitraries.integers().between(0, MAJORITY),
                        Arbitraries.integers().between(0, 8),
                        Arbitraries.integers().between(0, 3),
                        changes(field))
                    .as(Move::new)
                    .list()
                    .ofMaxSize(25));
  }

  private static Arbitrary<FieldChange> changes(String field) {
    return Combinators.combine(
            field.startsWith("map") ? Arbitraries.of("k", "l") : Arbitraries.just(""),
            Arbitraries.of("a", "b", "c"),
            Arbitraries.integers().between(-2, 4))
        .as(
            (key, text, number) -> {
              FieldChange.Builder change = TestValues.field(field).setKey(key);
              return (switch (field.replace("map-of-", "")) {
                    case "counter" -> change.setAdd(number);
                    case "set" -> number < 1 ? change.setRemove(text) : change.setInsert(text);
                    case "list" -> change.setAppend(text);
                    default -> number < -1 ? change.setClear(true) : change.setSet(text);
                  })
                  .build();
            });
  }

  /** The majority's state after the story, and the log of each node. */
  private static final class World {
    final TestValues values = new TestValues();
    final List<List<KeptCall>> logs =
        List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

    World(List<Move> story) {
      long common = values.replica.machine.position();
      for (Move move : story) {
        UpdateValuesRequest.Builder update = TestValues.update(move.change().toBuilder());
        if (move.node() == MAJORITY) {
          values.together(update);
          common =
              logs.stream().allMatch(List::isEmpty) ? values.replica.machine.position() : common;
        } else {
          keep(move, update, common);
        }
      }
    }

    private void keep(Move move, UpdateValuesRequest.Builder update, long common) {
      List<KeptCall> log = logs.get(move.node());
      if (move.hears() < logs.size()) {
        log.addAll(logs.get(move.hears()).stream().filter(call -> !log.contains(call)).toList());
      }
      VersionVector seen = VersionVector.newBuilder().setPosition(common).build();
      for (KeptCall call : log) {
        seen = VersionVectors.with(seen, call.getDot());
      }
      String origin = "n" + move.node();
      long number =
          log.stream().filter(call -> call.getDot().getOrigin().equals(origin)).count() + 1;
      log.add(
          values.apart(origin, number, update).toBuilder()
              .setSeen(seen)
              .setWallMillis(values.replica.wallMillis + move.wallMillis() - 1)
              .build());
    }

    /** Each array is one batch, of the logs of these nodes. */
    List<SharedEntry> merged(int[]... batches) {
      for (int[] batch : batches) {
        values.merge(
            Arrays.stream(batch).boxed().flatMap(node -> logs.get(node).stream()).toList());
      }
      return values.entries();
    }
  }

  private static int[] of(int... nodes) {
    return nodes;
  }

  @Property
  void shouldBeCommutative(@ForAll("stories") List<Move> story) {
    assertThat(new World(story).merged(of(0), of(1)))
        .isEqualTo(new World(story).merged(of(1), of(0)));
    assertThat(new World(story).merged(of(0), of(1), of(2)))
        .isEqualTo(new World(story).merged(of(2), of(1), of(0)));
  }

  @Property
  void shouldBeAssociative(@ForAll("stories") List<Move> story) {
    World callByCall = new World(story);
    callByCall.logs.forEach(log -> log.forEach(call -> callByCall.values.merge(call)));

    assertThat(new World(story).merged(of(0, 1), of(2)))
        .isEqualTo(new World(story).merged(of(0), of(1, 2)))
        .isEqualTo(callByCall.values.entries());
  }

  @Property
  void shouldBeIdempotent(@ForAll("stories") List<Move> story) {
    assertThat(new World(story).merged(of(0, 0), of(1), of(0), of(1)))
        .isEqualTo(new World(story).merged(of(0), of(1)));
  }

  /** Logs overlap: then sums are passed by, and the calls are sent again as they are. */
  @Property
  void shouldGiveTheSameFromSums(@ForAll("stories") List<Move> story) {
    World summed = new World(story);
    for (List<KeptCall> log : summed.logs) {
      summed.values.mergeSummed(log);
      summed.values.merge(log);
    }

    assertThat(summed.values.entries()).isEqualTo(new World(story).merged(of(0), of(1), of(2)));
  }

  @Property
  void shouldGiveWhatANodeShowsOfTheSameCalls(@ForAll("stories") List<Move> story) {
    World world = new World(story);
    ValueView view = new ValueView(world.values.replica.machine.freeze());
    world.logs.forEach(log -> log.forEach(view::add));

    assertThat(view.get("", "v").orElseThrow().entries()).isEqualTo(world.merged(of(2, 1, 0)));
  }

  @Property
  void shouldLoseNoAddAndNoItem(@ForAll("stories") List<Move> story) {
    List<SharedEntry> merged = new World(story).merged(of(0, 1, 2));

    assertThat(merged.stream().mapToLong(SharedEntry::getCount).sum())
        .isEqualTo(story.stream().mapToLong(move -> move.change().getAdd()).sum());
    assertThat(
            merged.stream().filter(entry -> entry.getRule() == MergeRule.MERGE_RULE_LIST).count())
        .isEqualTo(story.stream().filter(move -> move.change().hasAppend()).count());
  }

  @Property
  void shouldKeepTheNumbersOfAWriterAsASet(@ForAll("numbers") List<Long> numbers) {
    StoredWriter writer = StoredWriter.getDefaultInstance();
    for (long number : numbers) {
      writer = Numbers.with(writer, number).build();
    }

    for (long number = 0; number <= 21; number++) {
      assertThat(Numbers.has(writer, number)).isEqualTo(numbers.contains(number));
    }
    assertThat(writer.getRunsCount())
        .isEqualTo(2 * numbers.stream().filter(number -> !numbers.contains(number - 1)).count());
  }

  @Provide
  Arbitrary<List<Long>> numbers() {
    return Arbitraries.longs().between(1, 20).list().uniqueElements().ofMaxSize(20);
  }
}
