package io.caxton.state.value;

import io.caxton.state.check.Checks;
import io.caxton.state.check.Path;
import io.caxton.state.result.Refusals;
import io.caxton.v1.FieldChange;
import io.caxton.v1.FieldRule;
import io.caxton.v1.Refusal;
import io.caxton.v1.SharedCell;
import io.caxton.v1.SharedUpdate;
import io.caxton.v1.SharedValue;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * The values of one fleet that some calls change: the same in the state and at a node that is
 * apart.
 */
final class Drafts {
  static final int ENTRIES_MAX = 100_000;

  private final String fleet;
  private final Function<String, SharedValue> rows;
  private final Function<SharedValue, Function<CellKey, SharedCell>> cells;
  private final Map<String, Draft> byName = new LinkedHashMap<>();
  private long changedBytes;

  /**
   * @param rows null for a value that is not there
   */
  Drafts(
      String fleet,
      Function<String, SharedValue> rows,
      Function<SharedValue, Function<CellKey, SharedCell>> cells) {
    this.fleet = fleet;
    this.rows = rows;
    this.cells = cells;
  }

  /** In the order in which they were first asked for. */
  Collection<Draft> all() {
    return byName.values();
  }

  long changedBytes() {
    return changedBytes;
  }

  /** Null if there is no such value. */
  SharedValue row(String name) {
    Draft draft = byName.get(name);
    return draft != null ? draft.after() : rows.apply(name);
  }

  /** One that is not there begins without rules: what was acknowledged apart is never refused. */
  Draft of(String name) {
    Draft draft = byName.get(name);
    if (draft == null) {
      SharedValue row =
          Objects.requireNonNullElseGet(
              rows.apply(name), () -> SharedValue.newBuilder().setName(name).build());
      draft = new Draft(row, cells.apply(row));
      byName.put(name, draft);
    }
    return draft;
  }

  /** Empty if the updates fit their values. Changes nothing. */
  Optional<Refusal> check(List<SharedUpdate> updates) {
    Map<String, Integer> growth = new HashMap<>();
    for (int i = 0; i < updates.size(); i++) {
      SharedUpdate update = updates.get(i);
      String name = update.getName();
      if (!byName.containsKey(name) && rows.apply(name) == null) {
        return Optional.of(
            Refusals.notFound("value", fleet, name).toBuilder()
                .setField("updates[" + i + "].name")
                .build());
      }
      Draft draft = of(name);
      for (int j = 0; j < update.getChangesCount(); j++) {
        FieldChange change = update.getChanges(j);
        FieldRule declared = Rules.of(draft.before(), change.getField());
        if (!Rules.fits(declared, CellKey.kind(change), change.getKey())) {
          return misfit(Path.ROOT.in("updates", i).in("changes", j), name, change, declared);
        }
        if (draft.entries() > ENTRIES_MAX - Checks.ITEMS_MAX
            && grows(draft, change)
            && draft.entries() + growth.merge(name, 1, Integer::sum) > ENTRIES_MAX) {
          return Optional.of(Refusals.limit("entries of value " + name, ENTRIES_MAX));
        }
      }
    }
    return Optional.empty();
  }

  private static boolean grows(Draft draft, FieldChange change) {
    return !change.hasRemove()
        && !change.hasClear()
        && CellKey.isEmpty(draft.cell(CellKey.of(change, () -> "")));
  }

  private static Optional<Refusal> misfit(
      Path path, String name, FieldChange change, FieldRule declared) {
    Checks checks = new Checks();
    checks.fail(
        path,
        "field",
        Checks.shown(change.getField())
            + ", which in value "
            + Checks.shown(name)
            + " is "
            + Rules.describe(declared),
        "it takes " + Rules.changes(declared));
    return checks.refusal();
  }

  void apply(List<SharedUpdate> updates, Stamp stamp) {
    int index = 0;
    for (SharedUpdate update : updates) {
      Draft draft = of(update.getName());
      changedBytes -= draft.changedBytes();
      for (FieldChange change : update.getChangesList()) {
        draft.apply(change, stamp, index++);
      }
      changedBytes += draft.changedBytes();
    }
  }

  /** Of a call that counts already. */
  void repeat(List<SharedUpdate> updates, Stamp stamp) {
    for (SharedUpdate update : updates) {
      if (row(update.getName()) != null) {
        update.getChangesList().forEach(change -> of(update.getName()).repeat(change, stamp));
      }
    }
  }
}
