package io.caxton.state.value;

import io.caxton.v1.FieldRule;
import io.caxton.v1.MergeRule;
import io.caxton.v1.SharedCell;
import io.caxton.v1.SharedEntry;
import io.caxton.v1.SharedValue;
import io.caxton.v1.SharedWrite;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** What the declaration of a value says of its fields. */
final class Rules {
  /** Texts that did not see each other, in the order in which NEWEST prefers the last. */
  static final Comparator<SharedWrite> BY_AGE =
      Comparator.comparingLong(SharedWrite::getWallMillis)
          .thenComparing(SharedWrite::getWriter)
          .thenComparing(SharedWrite::getText);

  private Rules() {}

  /** The default instance for a field that was not declared. */
  static FieldRule of(SharedValue value, String field) {
    for (int i = 0; i < value.getFieldsCount(); i++) {
      if (value.getFields(i).getField().equals(field)) {
        return value.getFields(i);
      }
    }
    return FieldRule.getDefaultInstance();
  }

  /** Whether a field with this rule has cells of this kind and key. */
  static boolean fits(FieldRule declared, MergeRule kind, String key) {
    MergeRule wanted =
        switch (declared.getRule()) {
          case MERGE_RULE_NEWEST, MERGE_RULE_ALL -> MergeRule.MERGE_RULE_UNSPECIFIED;
          default -> declared.getRule();
        };
    return kind == wanted && declared.getMap() != key.isEmpty();
  }

  /** Such as "a map of counter". */
  static String describe(FieldRule declared) {
    return declared.getRule() == MergeRule.MERGE_RULE_UNSPECIFIED
        ? "not declared"
        : "declared as " + (declared.getMap() ? "map of " : "") + word(declared.getRule());
  }

  static String word(MergeRule rule) {
    return rule == MergeRule.MERGE_RULE_UNSPECIFIED
        ? "text"
        : rule.name().substring("MERGE_RULE_".length()).toLowerCase(Locale.ROOT);
  }

  /** Which changes a field with this rule takes. */
  static String changes(FieldRule declared) {
    String verbs =
        switch (declared.getRule()) {
          case MERGE_RULE_COUNTER -> "add";
          case MERGE_RULE_SET -> "insert or remove";
          case MERGE_RULE_LIST -> "append";
          default -> "set or clear";
        };
    return verbs + (declared.getMap() ? ", with a key" : ", without a key");
  }

  /** The cell as readers see it. */
  static SharedEntry entry(SharedValue value, SharedCell cell) {
    FieldRule declared = of(value, cell.getField());
    MergeRule rule =
        fits(declared, cell.getKind(), cell.getKey()) ? declared.getRule() : cell.getKind();
    List<String> texts =
        cell.getWritesCount() == 0
            ? List.of()
            : cell.getWritesList().stream().sorted(BY_AGE).map(SharedWrite::getText).toList();
    return SharedEntry.newBuilder()
        .setField(cell.getField())
        .setKey(cell.getKey())
        .setRule(rule)
        .setCount(cell.getCount())
        .setRemoved(CellKey.isEmpty(cell))
        .addAllTexts(
            switch (rule) {
              case MERGE_RULE_SET -> List.of(cell.getElement());
              case MERGE_RULE_NEWEST -> texts.subList(Math.max(0, texts.size() - 1), texts.size());
              default -> texts.size() < 2 ? texts : texts.stream().distinct().toList();
            })
        .build();
  }
}
