package io.caxton.client.cli.value;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Text;
import io.caxton.v1.ConflictPolicy;
import io.caxton.v1.DeclareValueRequest;
import io.caxton.v1.FieldRule;
import io.caxton.v1.MergeRule;
import io.caxton.v1.SharedValue;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "declare",
    description = {
      "Creates a shared value, or adds fields with merge rules to an existing one.",
      "You can also set a field that has no rule. If two sides of a network partition set such a"
          + " field to different texts, the result is a conflict."
    },
    footer = {
      "",
      "Merge rules for writes on different sides of a network partition:",
      "  counter      All increments are summed.",
      "  set          An insert wins over a concurrent remove.",
      "  newest       The write with the latest wall-clock time wins.",
      "  all          All concurrent texts are kept until the field is set again.",
      "  list         All appended items are kept, ordered by wall-clock time.",
      "  map-of-RULE  A map in which each key is merged separately by RULE.",
      "",
      "Example:",
      "  caxton value declare stock sold=counter tags=set price=newest shelves=map-of-counter"
    })
final class ValueDeclare extends ClientCommand {
  private static final Pattern RULE =
      Pattern.compile(
          "(.*?)[=:](map[-_ :]?(?:of[-_ ])?)?(counter|set|newest|all|list)s?",
          Pattern.CASE_INSENSITIVE);

  /** Who decides conflicts. */
  enum Policy {
    ASK(ConflictPolicy.CONFLICT_POLICY_UNSPECIFIED),
    MAJORITY(ConflictPolicy.CONFLICT_POLICY_MAJORITY),
    APART(ConflictPolicy.CONFLICT_POLICY_APART),
    NEWEST(ConflictPolicy.CONFLICT_POLICY_NEWEST);

    private final ConflictPolicy sent;

    Policy(ConflictPolicy sent) {
      this.sent = sent;
    }
  }

  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the shared value.")
  private String name;

  @Parameters(
      index = "1..*",
      paramLabel = "FIELD=RULE",
      split = ",",
      description =
          "A field and its merge rule, such as sold=counter. The rule of an existing field cannot"
              + " be changed.")
  private List<String> fields = List.of();

  @Option(
      names = "--on-conflict",
      paramLabel = "POLICY",
      description =
          "How to resolve conflicts in fields without a merge rule: 'ask' waits for a conflict"
              + " handler or an operator, 'majority' prefers the majority's write, 'apart' prefers"
              + " the partitioned side's write, and 'newest' prefers the latest write (default:"
              + " unchanged, or ask for a new value).")
  private Optional<Policy> policy = Optional.empty();

  @Override
  public int run(CaxtonClient client) {
    DeclareValueRequest.Builder request = DeclareValueRequest.newBuilder().setName(name);
    fields.forEach(field -> request.addFields(rule(field)));
    policy.ifPresent(chosen -> request.setOnConflict(chosen.sent));
    SharedValue value = join(client.values().declare(request.build())).getValue();
    print(
        () -> ProtoJson.of(value),
        () -> "value " + name + (value.getFieldsCount() == 0 ? "" : ": " + ValueText.rules(value)));
    return ExitCode.OK;
  }

  private static FieldRule rule(String typed) {
    Matcher parts = RULE.matcher(typed.strip());
    if (!parts.matches()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          '"' + Text.oneLine(typed) + "\" is not a valid FIELD=RULE",
          "RULE must be counter, set, newest, all or list, optionally prefixed with map-of-. For"
              + " example: sold=counter.");
    }
    return FieldRule.newBuilder()
        .setField(parts.group(1))
        .setMap(parts.group(2) != null)
        .setRule(MergeRule.valueOf("MERGE_RULE_" + parts.group(3).toUpperCase(Locale.ROOT)))
        .build();
  }
}
