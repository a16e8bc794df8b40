package io.caxton.client.cli;

import io.caxton.client.cli.call.Connection;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lists connection options after a command's own. An argument group would also change parsing. */
public final class GroupedHelp extends Help {
  GroupedHelp(CommandSpec command, ColorScheme colors) {
    super(command, colors);
  }

  /** Returns the options that say how to reach the cluster, if the command has them. */
  public static List<OptionSpec> connectionOptions(CommandSpec command) {
    return command.mixins().values().stream()
        .filter(mixin -> mixin.userObject() instanceof Connection)
        .flatMap(mixin -> mixin.options().stream())
        .filter(option -> !option.longestName().equals("--json"))
        .toList();
  }

  @Override
  public String parameterListHeading(Object... params) {
    return commandSpec().positionalParameters().isEmpty() ? "" : createHeading("%nArguments:%n");
  }

  @Override
  public String optionListHeading(Object... params) {
    return commandSpec().options().isEmpty() ? "" : createHeading("%nOptions:%n");
  }

  @Override
  public String commandListHeading(Object... params) {
    return subcommands().isEmpty() ? "" : createHeading("%nCommands:%n");
  }

  @Override
  public String optionList() {
    List<OptionSpec> connection = connectionOptions(commandSpec());
    if (connection.isEmpty()) {
      return super.optionList();
    }
    List<OptionSpec> listedElsewhere =
        optionSectionGroups().stream().flatMap(group -> group.allOptionsNested().stream()).toList();
    List<OptionSpec> own = without(without(commandSpec().options(), connection), listedElsewhere);
    return optionListExcludingGroups(own)
        + optionListGroupSections()
        + createHeading("%nConnection options:%n")
        + optionListExcludingGroups(connection);
  }

  @Override
  protected Ansi.Text createDetailedSynopsisOptionsText(
      Collection<ArgSpec> done,
      List<OptionSpec> options,
      Comparator<OptionSpec> order,
      boolean cluster) {
    List<OptionSpec> connection = connectionOptions(commandSpec());
    Ansi.Text own =
        super.createDetailedSynopsisOptionsText(done, without(options, connection), order, cluster);
    return connection.isEmpty() ? own : own.concat(" [CONNECTION_OPTIONS]");
  }

  private static List<OptionSpec> without(List<OptionSpec> all, List<OptionSpec> excluded) {
    return all.stream().filter(option -> !option.hidden() && !excluded.contains(option)).toList();
  }
}
