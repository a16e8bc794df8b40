package io.caxton.state.value;

import io.caxton.state.conflict.ConflictStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.v1.Conflict;
import io.caxton.v1.ConflictKind;
import io.caxton.v1.ConflictPolicy;
import io.caxton.v1.FieldRule;
import io.caxton.v1.MergeRule;
import io.caxton.v1.SharedValue;
import io.caxton.v1.SharedWrite;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Finds among the cells that a command has changed what no rule merges. */
final class FieldConflicts {
  private static final Comparator<SharedWrite> MAJORITY_FIRST =
      Comparator.comparing(SharedWrite::hasSeen).thenComparing(Rules.BY_AGE);

  private final ConflictStore conflicts;

  FieldConflicts(ConflictStore conflicts) {
    this.conflicts = conflicts;
  }

  private static String id(String name, String field) {
    return name + '/' + field;
  }

  /** A policy decides at once, and so changes the draft. */
  void look(Fleet fleet, Draft draft, CellKey key) {
    SharedValue value = draft.before();
    FieldRule declared = Rules.of(value, key.field());
    if (!Rules.fits(declared, key.kind(), key.key())) {
      misfit(fleet, value, key, declared);
    } else if (key.kind() == MergeRule.MERGE_RULE_UNSPECIFIED && key.key().isEmpty()) {
      List<SharedWrite> sides =
          draft.cell(key).getWritesList().stream().sorted(MAJORITY_FIRST).toList();
      if (!declared.getField().isEmpty()
          || sides.stream().map(SharedWrite::getText).distinct().count() < 2) {
        overwritten(fleet, id(value.getName(), key.field()), sides);
      } else {
        differ(fleet, draft, key, sides);
      }
    }
  }

  private void overwritten(Fleet fleet, String id, List<SharedWrite> writes) {
    conflicts
        .open(fleet, id)
        .ifPresent(
            open ->
                conflicts.decide(
                    fleet,
                    open,
                    "a later write",
                    writes.isEmpty() ? "" : writes.getLast().getText()));
  }

  private void differ(Fleet fleet, Draft draft, CellKey key, List<SharedWrite> sides) {
    SharedValue value = draft.before();
    Conflict conflict =
        Conflict.newBuilder()
            .setId(id(value.getName(), key.field()))
            .setKind(ConflictKind.CONFLICT_KIND_FIELD)
            .setSubject(value.getName())
            .setField(key.field())
            .setCause("the field has no rule, and was set on sides that had not seen each other")
            .addAllSides(sides)
            .build();
    Optional<SharedWrite> chosen = chosen(value.getOnConflict(), sides);
    if (chosen.isEmpty()) {
      conflicts.raise(fleet, conflict);
    } else {
      draft.keep(key, chosen.get());
      String policy = value.getOnConflict().name().substring("CONFLICT_POLICY_".length());
      conflicts.note(
          fleet, conflict, "policy " + policy.toLowerCase(Locale.ROOT), chosen.get().getText());
    }
  }

  private static Optional<SharedWrite> chosen(ConflictPolicy policy, List<SharedWrite> sides) {
    return switch (policy) {
      case CONFLICT_POLICY_MAJORITY ->
          Optional.of(sides.getFirst().hasSeen() ? sides.getLast() : sides.getFirst());
      case CONFLICT_POLICY_APART -> Optional.of(sides.getLast());
      case CONFLICT_POLICY_NEWEST -> sides.stream().max(Rules.BY_AGE);
      default -> Optional.empty();
    };
  }

  private void misfit(Fleet fleet, SharedValue value, CellKey key, FieldRule declared) {
    String id = id(value.getName(), key.field()) + ':' + Rules.word(key.kind());
    if (conflicts.get(fleet, id) == null) {
      conflicts.note(
          fleet,
          Conflict.newBuilder()
              .setId(id)
              .setKind(ConflictKind.CONFLICT_KIND_RULE)
              .setSubject(value.getName())
              .setField(key.field())
              .setCause(
                  String.format(
                      Locale.ROOT,
                      "the field is %s now, and was changed apart as %s%s",
                      Rules.describe(declared),
                      key.key().isEmpty() ? "" : "map of ",
                      Rules.word(key.kind())))
              .build(),
          "rule",
          "both are kept");
    }
  }
}
