package io.caxton.state.value;

import io.caxton.state.check.Characters;
import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.Path;
import io.caxton.v1.ConflictPolicy;
import io.caxton.v1.DeclareValueRequest;
import io.caxton.v1.DeleteValueRequest;
import io.caxton.v1.FieldChange;
import io.caxton.v1.FieldRule;
import io.caxton.v1.MergeRule;
import io.caxton.v1.SharedUpdate;
import io.caxton.v1.UpdateValuesRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Requests about shared values. */
public final class ValueChecks {
  public static final int TEXT_BYTES_MAX = 16 << 10;
  static final int FIELDS_MAX = 100;
  private static final int NAME_CHARACTERS_MAX = 128;
  private static final int FIELD_CHARACTERS_MAX = 64;
  private static final int KEY_BYTES_MAX = 256;
  private static final long ADD_MAX = 1_000_000_000_000_000L;

  private ValueChecks() {}

  static void check(Checks checks, DeclareValueRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    name(checks, Path.ROOT, request.getName());
    checks.countMax(Path.ROOT, "fields", request.getFieldsCount(), FIELDS_MAX);
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < request.getFieldsCount() && !checks.failed(); i++) {
      FieldRule field = request.getFields(i);
      Path item = Path.ROOT.in("fields", i);
      field(checks, item, field.getField());
      checks.range(item, "rule", field.getRuleValue(), 1, MergeRule.MERGE_RULE_LIST_VALUE);
      if (!seen.add(field.getField())) {
        checks.fail(
            item, "field", Checks.shown(field.getField()), "each field may appear only once");
      }
    }
    checks.range(
        Path.ROOT,
        "on_conflict",
        request.getOnConflictValue(),
        0,
        ConflictPolicy.CONFLICT_POLICY_NEWEST_VALUE);
  }

  static void check(Checks checks, DeleteValueRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    name(checks, Path.ROOT, request.getName());
  }

  static void check(Checks checks, UpdateValuesRequest request) {
    CommonChecks.fleet(checks, request.getFleet());
    int changes = changes(request.getUpdatesList());
    if (changes < 1 || changes > Checks.ITEMS_MAX) {
      checks.fail(
          Path.ROOT,
          "updates",
          changes + " changes long",
          "the updates must contain 1 to " + Checks.ITEMS_MAX + " changes in total");
    }
    updates(checks, request.getUpdatesList());
    writer(checks, request.getWriter(), request.getNumber());
  }

  public static int changes(List<SharedUpdate> updates) {
    int changes = 0;
    for (int i = 0; i < updates.size(); i++) {
      changes += updates.get(i).getChangesCount();
    }
    return changes;
  }

  public static void writer(Checks checks, String writer, long number) {
    // It is the key of a row, and snapshots need keys that sort alike as text and as bytes.
    checks.nameOrEmpty(Path.ROOT, "writer", writer, Characters.ID, CommonChecks.ID_CHARACTERS_MAX);
    if (!writer.isEmpty()) {
      checks.range(Path.ROOT, "number", number, 1, Long.MAX_VALUE - 1);
    } else if (number != 0) {
      checks.fail(Path.ROOT, "writer", "empty", "writer is required when number is set");
    }
  }

  public static void updates(Checks checks, List<SharedUpdate> updates) {
    for (int i = 0; i < updates.size() && !checks.failed(); i++) {
      SharedUpdate update = updates.get(i);
      Path item = Path.ROOT.in("updates", i);
      name(checks, item, update.getName());
      checks.items(item, "changes", update.getChangesCount());
      for (int j = 0; j < update.getChangesCount() && !checks.failed(); j++) {
        change(checks, item.in("changes", j), update.getChanges(j));
      }
    }
  }

  private static void change(Checks checks, Path path, FieldChange change) {
    field(checks, path, change.getField());
    checks.textMax(path, "key", change.getKey(), KEY_BYTES_MAX);
    switch (change.getChangeCase()) {
      case ADD -> {
        if (change.getAdd() < -ADD_MAX || change.getAdd() > ADD_MAX) {
          checks.fail(
              path,
              "add",
              Long.toString(change.getAdd()),
              "it must be " + -ADD_MAX + " to " + ADD_MAX);
        }
      }
      case INSERT -> checks.textMax(path, "insert", change.getInsert(), TEXT_BYTES_MAX);
      case REMOVE -> checks.textMax(path, "remove", change.getRemove(), TEXT_BYTES_MAX);
      case SET -> checks.textMax(path, "set", change.getSet(), TEXT_BYTES_MAX);
      case APPEND -> checks.textMax(path, "append", change.getAppend(), TEXT_BYTES_MAX);
      case CLEAR -> {
        if (!change.getClear()) {
          checks.fail(path, "clear", "false", "it must be true");
        }
      }
      case CHANGE_NOT_SET ->
          checks.fail(
              path, "change", "not given", "it must be add, insert, remove, set, clear or append");
    }
  }

  private static void name(Checks checks, Path path, String name) {
    checks.name(path, "name", name, Characters.ID, NAME_CHARACTERS_MAX);
  }

  private static void field(Checks checks, Path path, String field) {
    checks.name(path, "field", field, Characters.PLAIN, FIELD_CHARACTERS_MAX);
  }
}
