package io.caxton.state.run;

import io.caxton.state.index.HistoryKeys;
import io.caxton.state.index.RowKeys;
import io.caxton.state.table.IndexKey;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.Origin;
import io.caxton.v1.RecordedEffect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A run's entries without their results, with what the handler had seen when it began each of them.
 */
final class HistoryOutline {
  /** The entry of a failed child is smaller than this. */
  private static final int SMALL_BYTES = 2 << 10;

  /**
   * For larger rows. Beyond it, they count as effects that have succeeded, which can only prevent a
   * retry.
   */
  private static final long READ_BYTES_MAX = 12 << 20;

  private static final Pattern NUMBER =
      Pattern.compile(
          "(?<![A-Za-z0-9])[a-f]*+[0-9][0-9a-f]*+(-[0-9a-f]{4,}+)*+(?![A-Za-z])|[0-9]+");

  /**
   * @param seen the rank of the last outcome that the entry may depend on
   * @param rank the place of its own outcome
   * @param shape its key with # in place of each number, which the items of a batch share
   */
  record Item(RecordedEffect entry, long seen, long rank, String shape) {
    String key() {
      return entry.getKey();
    }

    int site() {
      return entry.getOrigin().getSite();
    }

    int turn() {
      return entry.getOrigin().getTurn();
    }

    boolean isInserted() {
      return entry.getOrigin().getInsertedAt() > 0;
    }

    boolean isPredetermined() {
      return entry.getOrigin().getPredetermined();
    }

    boolean is(EntryKind kind) {
      return entry.getKind() == kind;
    }

    /** Whether both come from one place in the code, and their keys differ as in a batch. */
    boolean isBatchedWith(Item other) {
      if (site() != other.site() || (site() == 0 && entry.hasOrigin())) {
        return false;
      }
      if (shape.equals(other.shape)) {
        return true;
      }
      List<String> words = List.of(shape.split("[-/:._]", -1));
      List<String> others = List.of(other.shape.split("[-/:._]", -1));
      return entry.getOrigin().getSiteIsComplete()
          && (isSameName(words.getFirst(), others.getFirst())
              || isSameName(words.getLast(), others.getLast()));
    }

    private static boolean isSameName(String one, String other) {
      return one.equals(other) && !one.contains("#");
    }

    List<String> numbers() {
      return NUMBER.matcher(key()).results().map(MatchResult::group).toList();
    }
  }

  private final Map<String, RecordedEffect> entries = new LinkedHashMap<>();
  private final Map<String, List<Item>> byScope = new HashMap<>();
  private long bytes;

  HistoryOutline(RunHistory history) {
    read(history);
    NavigableMap<Long, Long> rankByPosition = new TreeMap<>();
    rankByPosition.put(-1L, Long.MIN_VALUE);
    entries.values().stream()
        .filter(Entries::isSettled)
        .sorted(Comparator.comparingLong(RecordedEffect::getEndedPosition))
        .forEachOrdered(
            entry ->
                rankByPosition.put(
                    entry.getEndedPosition(),
                    Math.max(rank(entry), rankByPosition.lastEntry().getValue())));

    for (RecordedEffect entry : entries.values()) {
      String scope = scope(entry);
      Origin origin = entry.getOrigin();
      long seen =
          origin.getTurn() > 0
                  && origin.getScopeLength() == scope.length()
                  && origin.getInsertedAt() == 0
              ? origin.getTurn() - 1
              : rankByPosition.lowerEntry(entry.getBegunPosition()).getValue();
      if (scope.isEmpty() && origin.getOuterTurn() > 0) {
        // An unfinished step cannot react to what the handler saw after beginning it.
        seen = origin.getOuterTurn() - 1L;
      }
      if (!Entries.isInternal(entry)) {
        byScope
            .computeIfAbsent(scope, unused -> new ArrayList<>())
            .add(
                new Item(
                    entry,
                    seen,
                    rank(entry),
                    NUMBER.matcher(entry.getKey().substring(scope.length())).replaceAll("#")));
      }
    }
  }

  /** What was read, for the work limit. */
  long bytes() {
    return bytes;
  }

  /**
   * The entries directly inside the step or effect with this key prefix, or those of the handler
   * for "".
   */
  List<Item> in(String scope) {
    return byScope.getOrDefault(scope, List.of());
  }

  /** Whether it may have changed another system. */
  boolean hasActed(Item item) {
    return switch (item.entry().getKind()) {
      case ENTRY_KIND_CHILD, ENTRY_KIND_GROUP -> true;
      default ->
          (item.entry().getKind() == EntryKind.ENTRY_KIND_EFFECT
                  && item.entry().getState() != EffectState.EFFECT_STATE_FAILED)
              || in(item.key() + '/').stream().anyMatch(this::hasActed);
    };
  }

  private void read(RunHistory history) {
    String runId = history.run().getId();
    Set<Integer> unsuccessful =
        keys(history, HistoryKeys.unsuccessful(runId))
            .map(HistoryKeys::index)
            .collect(Collectors.toSet());
    NavigableMap<Integer, RecordedEffect> found = new TreeMap<>();
    Comparator<byte[]> importance =
        Comparator.comparing(key -> unsuccessful.contains(HistoryKeys.index(key)));
    for (byte[] key :
        keys(history, RowKeys.ownedBy(runId))
            .sorted(importance.thenComparingInt(HistoryKeys::index).reversed())
            .toList()) {
      int index = HistoryKeys.index(key);
      String id = EffectStore.id(runId, index);
      int size = history.effects().rowBytes(id);
      boolean readable =
          size <= SMALL_BYTES || bytes < (unsuccessful.contains(index) ? 3 : 1) * READ_BYTES_MAX;
      bytes += WaitEvaluation.LOOKUP_BYTES + (readable ? size : 0);
      found.put(
          index,
          readable
              ? Entries.withoutContent(history.effects().get(id))
              : opaque("entry " + index, HistoryKeys.begunPosition(key)));
    }
    found.values().forEach(entry -> entries.put(entry.getKey(), entry));
    history
        .groups()
        .scan(RowKeys.ownedBy(runId).build())
        .forEachOrdered(
            group -> entries.put(group.getId(), opaque(group.getId(), group.getBegunPosition())));
  }

  private static RecordedEffect opaque(String name, long position) {
    return RecordedEffect.newBuilder()
        .setKey(name)
        .setState(EffectState.EFFECT_STATE_DONE)
        .setBegunPosition(position)
        .setEndedPosition(position)
        .build();
  }

  private static Stream<byte[]> keys(RunHistory history, IndexKey key) {
    byte[] prefix = key.build();
    return history.effects().keys(prefix, prefix, IndexKey.after(prefix), false);
  }

  /** Outcomes from below feature level 12 have no number, and come first. */
  private static long rank(RecordedEffect entry) {
    if (!Entries.isSettled(entry)) {
      return Long.MAX_VALUE;
    }
    return entry.getOutcome() > 0
        ? entry.getOutcome()
        : Long.MIN_VALUE + 1 + entry.getEndedPosition();
  }

  /** An unfinished step has no entry, so what it has recorded belongs to the scope around it. */
  private String scope(RecordedEffect entry) {
    String key = entry.getKey();
    int length = entry.hasOrigin() ? entry.getOrigin().getScopeLength() : key.length();
    for (int end = key.lastIndexOf('/', length - 1);
        end > 0 && !key.endsWith("/:o");
        end = key.lastIndexOf('/', end - 1)) {
      RecordedEffect outer = entries.get(key.substring(0, end));
      if (outer != null
          && Entries.isCall(outer)
          && (entry.hasOrigin()
              || !Entries.isSettled(outer)
              || entry.getBegunPosition() <= outer.getEndedPosition())) {
        return key.substring(0, end + 1);
      }
    }
    return "";
  }
}
