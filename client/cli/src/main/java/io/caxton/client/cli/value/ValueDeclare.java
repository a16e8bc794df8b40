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
    description =
        "Makes a value, or adds fields to it. A field without a rule can be set too: if two sides"
            + " do, that is a conflict.",
    footer = {
      "",
      "Rules, for changes that did not see each other:",
      "  counter  all that is added counts",
      "  set      an insert wins over a remove",
      "  newest   the latest by the clock holds",
      "  all      all texts stay, until the field is set again",
      "  list     all items stay, in the order of the clock",
      "  map-of-RULE  one of these for each key",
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

  @Parameters(index = "0", paramLabel = "NAME", description = "The value.")
  private String name;

  @Parameters(
      index = "1..*",
      paramLabel = "FIELD=RULE",
      split = ",",
      description = "How each field merges.")
  private List<String> fields = List.of();

  @Option(
      names = "--on-conflict",
      paramLabel = "POLICY",
      description = "ask (a handler or a person; the default), majority, apart or newest.")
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
          '"' + Text.oneLine(typed) + "\" is not FIELD=RULE",
          "A rule is counter, set, newest, all or list, or map-of- and one of these.");
    }
    return FieldRule.newBuilder()
        .setField(parts.group(1))
        .setMap(parts.group(2) != null)
        .setRule(MergeRule.valueOf("MERGE_RULE_" + parts.group(3).toUpperCase(Locale.ROOT)))
        .build();
  }
}
