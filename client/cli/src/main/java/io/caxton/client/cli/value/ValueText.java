package io.caxton.client.cli.value;

import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import io.caxton.client.value.Content;
import io.caxton.text.ApartText;
import io.caxton.v1.Conflict;
import io.caxton.v1.FieldRule;
import io.caxton.v1.MergeRule;
import io.caxton.v1.SharedEntry;
import io.caxton.v1.SharedValue;
import io.caxton.v1.SharedWrite;
import io.caxton.v1.ValueChange;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Values and conflicts, for people. */
public final class ValueText {
  private ValueText() {}

  /** As they are declared. */
  static String rules(SharedValue value) {
    return value.getFieldsList().stream()
        .map(
            field ->
                field.getField() + "=" + (field.getMap() ? "map-of-" : "") + word(field.getRule()))
        .collect(Collectors.joining(" "));
  }

  private static String word(MergeRule rule) {
    return rule == MergeRule.MERGE_RULE_UNSPECIFIED
        ? "no rule"
        : ProtoJson.name(rule.getValueDescriptor()).toLowerCase(Locale.ROOT);
  }

  static String of(Content content) {
    Table table = new Table("FIELD", "RULE", "VALUE");
    for (SharedEntry entry : content.entries()) {
      boolean conflict =
          entry.getRule() == MergeRule.MERGE_RULE_UNSPECIFIED && entry.getTextsCount() > 1;
      table.row(place(entry), conflict ? "CONFLICT" : word(entry.getRule()), shown(entry));
    }
    Set<String> filled =
        content.entries().stream().map(entry -> entry.getField()).collect(Collectors.toSet());
    for (FieldRule field : content.value().getFieldsList()) {
      if (!filled.contains(field.getField())) {
        table.row(
            field.getField(),
            word(field.getRule()),
            field.getRule() == MergeRule.MERGE_RULE_COUNTER && !field.getMap() ? "0" : "(empty)");
      }
    }
    return content
            .apart()
            .map(part -> "Local view during a network partition: " + ApartText.of(part) + ".\n")
            .orElse("")
        + (table.isEmpty() ? "no fields" : table);
  }

  private static String place(SharedEntry entry) {
    return entry.getField() + (entry.getKey().isEmpty() ? "" : "[" + entry.getKey() + "]");
  }

  private static String shown(SharedEntry entry) {
    return entry.getRule() == MergeRule.MERGE_RULE_COUNTER
        ? Long.toString(entry.getCount())
        : String.join(" | ", entry.getTextsList());
  }

  /** Of a watch. */
  public static String line(ValueChange change) {
    return "value "
        + change.getValue().getName()
        + change.getEntriesList().stream()
            .map(
                entry ->
                    "  "
                        + place(entry)
                        + (entry.getRemoved() && entry.getRule() != MergeRule.MERGE_RULE_COUNTER
                            ? " removed "
                            : " ")
                        + shown(entry))
            .collect(Collectors.joining());
  }

  /** Of a watch. */
  public static String line(Conflict conflict) {
    return "conflict " + conflict.getId() + "  " + state(conflict);
  }

  static String state(Conflict conflict) {
    return conflict.getOpen()
        ? "open"
        : "resolved by " + conflict.getDecidedBy() + ": " + conflict.getDecision();
  }

  /** Who wrote it, and what they knew. */
  static String origin(SharedWrite side) {
    if (!side.hasSeen()) {
      return "the majority, at position " + side.getPosition();
    }
    String origin = side.getDots(0).getOrigin();
    return (origin.equals(side.getWriter()) ? "an agent" : origin.split("/", 2)[0])
        + ", partitioned after position "
        + side.getSeen().getPosition();
  }
}
