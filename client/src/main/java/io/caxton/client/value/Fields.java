package io.caxton.client.value;

import io.caxton.v1.FieldChange;
import io.caxton.v1.FieldRule;
import io.caxton.v1.MergeRule;
import io.caxton.v1.SharedUpdate;
import java.util.List;

/** Rules of fields, and changes of them. */
public final class Fields {
  private Fields() {}

  /** All that is added counts. */
  public static FieldRule counter(String field) {
    return rule(field, MergeRule.MERGE_RULE_COUNTER);
  }

  /** An insert wins over a remove that had not seen it. */
  public static FieldRule set(String field) {
    return rule(field, MergeRule.MERGE_RULE_SET);
  }

  /** Of texts that had not seen each other the latest by the clock holds. */
  public static FieldRule newest(String field) {
    return rule(field, MergeRule.MERGE_RULE_NEWEST);
  }

  /** Texts that had not seen each other all stay, until the field is set again. */
  public static FieldRule all(String field) {
    return rule(field, MergeRule.MERGE_RULE_ALL);
  }

  /** Items are only appended, and stand in the order of the clock. */
  public static FieldRule list(String field) {
    return rule(field, MergeRule.MERGE_RULE_LIST);
  }

  /** One such thing for each key; its changes go through {@link #at}. */
  public static FieldRule mapOf(FieldRule each) {
    return each.toBuilder().setMap(true).build();
  }

  private static FieldRule rule(String field, MergeRule rule) {
    return FieldRule.newBuilder().setField(field).setRule(rule).build();
  }

  public static FieldChange add(String field, long amount) {
    return change(field).setAdd(amount).build();
  }

  public static FieldChange insert(String field, String element) {
    return change(field).setInsert(element).build();
  }

  public static FieldChange remove(String field, String element) {
    return change(field).setRemove(element).build();
  }

  /** Of a field that is newest, all, or not declared. */
  public static FieldChange set(String field, String text) {
    return change(field).setSet(text).build();
  }

  public static FieldChange clear(String field) {
    return change(field).setClear(true).build();
  }

  public static FieldChange append(String field, String item) {
    return change(field).setAppend(item).build();
  }

  /** The change, of one key of a map. */
  public static FieldChange at(String key, FieldChange change) {
    return change.toBuilder().setKey(key).build();
  }

  private static FieldChange.Builder change(String field) {
    return FieldChange.newBuilder().setField(field);
  }

  public static SharedUpdate update(String name, FieldChange... changes) {
    return SharedUpdate.newBuilder().setName(name).addAllChanges(List.of(changes)).build();
  }
}
