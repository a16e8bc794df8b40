package io.caxton.state.value;

import io.caxton.v1.FieldChange;
import io.caxton.v1.MergeRule;
import io.caxton.v1.SharedCell;
import java.util.Comparator;
import java.util.function.Supplier;

/** Which cell of a value. */
record CellKey(String field, String key, MergeRule kind, String element) {
  /** As entries are listed. */
  static final Comparator<SharedCell> ORDER =
      Comparator.comparing((SharedCell cell) -> cell.getField())
          .thenComparing(SharedCell::getKey)
          .thenComparingInt(SharedCell::getKindValue)
          .thenComparing(SharedCell::getElement);

  static CellKey of(SharedCell cell) {
    return new CellKey(cell.getField(), cell.getKey(), cell.getKind(), cell.getElement());
  }

  // A merge asks for these all the time, and a record's own are slow until they are optimised.
  @Override
  public int hashCode() {
    return ((field.hashCode() * 31 + kind.getNumber()) * 31 + key.hashCode()) * 31
        + element.hashCode();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof CellKey that
        && kind == that.kind
        && key.equals(that.key)
        && element.equals(that.element)
        && field.equals(that.field);
  }

  /** Of a field without a rule. */
  static CellKey plain(String field) {
    return new CellKey(field, "", MergeRule.MERGE_RULE_UNSPECIFIED, "");
  }

  /**
   * @param place of the item, if it appends one
   */
  static CellKey of(FieldChange change, Supplier<String> place) {
    String element =
        switch (change.getChangeCase()) {
          case INSERT -> change.getInsert();
          case REMOVE -> change.getRemove();
          case APPEND -> place.get();
          default -> "";
        };
    return new CellKey(change.getField(), change.getKey(), kind(change), element);
  }

  static MergeRule kind(FieldChange change) {
    return switch (change.getChangeCase()) {
      case ADD -> MergeRule.MERGE_RULE_COUNTER;
      case INSERT, REMOVE -> MergeRule.MERGE_RULE_SET;
      case APPEND -> MergeRule.MERGE_RULE_LIST;
      case SET, CLEAR, CHANGE_NOT_SET -> MergeRule.MERGE_RULE_UNSPECIFIED;
    };
  }

  /** Without count and writes. */
  SharedCell.Builder cell() {
    return SharedCell.newBuilder().setField(field).setKey(key).setKind(kind).setElement(element);
  }

  /** A counter at 0 is as none. */
  static boolean isEmpty(SharedCell cell) {
    return cell.getCount() == 0 && cell.getWritesCount() == 0;
  }
}
