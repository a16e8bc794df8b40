package io.caxton.client.cli;

import io.caxton.client.cli.access.AccessCommand;
import io.caxton.client.cli.access.AuditCommand;
import io.caxton.client.cli.access.IdentityCommand;
import io.caxton.client.cli.access.TokenCommand;
import io.caxton.client.cli.access.WhoamiCommand;
import io.caxton.client.cli.agent.AgentCommand;
import io.caxton.client.cli.backup.BackupCommand;
import io.caxton.client.cli.cluster.ClusterCommand;
import io.caxton.client.cli.cluster.DevCommand;
import io.caxton.client.cli.conversation.ConversationCommand;
import io.caxton.client.cli.dead.DeadCommand;
import io.caxton.client.cli.document.DocumentCommand;
import io.caxton.client.cli.drill.DrillCommand;
import io.caxton.client.cli.queue.QueueCommand;
import io.caxton.client.cli.quota.QuotaCommand;
import io.caxton.client.cli.route.RouteCommand;
import io.caxton.client.cli.run.BudgetCommand;
import io.caxton.client.cli.run.EffectCommand;
import io.caxton.client.cli.run.QuestionCommand;
import io.caxton.client.cli.run.RunCommand;
import io.caxton.client.cli.run.StoreCommand;
import io.caxton.client.cli.saga.SagaCommand;
import io.caxton.client.cli.schedule.ScheduleCommand;
import io.caxton.client.cli.task.TaskCommand;
import io.caxton.client.cli.value.ConflictCommand;
import io.caxton.client.cli.value.ValueCommand;
import io.caxton.client.console.StandardOutput;
import io.caxton.net.DnsCache;
import io.caxton.text.LiteralArguments;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceLoader;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;

/** bin/caxton, except for what it sends to the server's and the tests' own main classes. */
@Command(
    name = "caxton",
    mixinStandardHelpOptions = true,
    versionProvider = VersionLine.class,
    description =
        "Caxton stores agents' tasks, state and messages in a Raft cluster, so that their work"
            + " survives crashes.",
    footer = {
      "",
      "Exit codes:",
      "  0  Success.",
      "  1  The operation failed, or a check found a problem.",
      "  2  The command line or a value is invalid.",
      "  3  The named resource was not found.",
      "  4  The cluster is unavailable. The request was not applied.",
      "  5  The outcome is unknown. Check the state before you repeat the command.",
      "",
      "Examples:",
      "  caxton dev",
      "  caxton cluster start && caxton task submit 'hello' && caxton cluster status"
    })
public final class Main {
  private static final List<Class<?>> FIRST =
      List.of(
          InitCommand.class,
          DevCommand.class,
          ClusterCommand.class,
          QuotaCommand.class,
          BackupCommand.class,
          DrillCommand.class,
          AccessCommand.class,
          IdentityCommand.class,
          TokenCommand.class,
          WhoamiCommand.class,
          AuditCommand.class,
          TaskCommand.class,
          QueueCommand.class,
          DeadCommand.class,
          AgentCommand.class,
          ConversationCommand.class,
          RouteCommand.class,
          ScheduleCommand.class,
          SagaCommand.class,
          RunCommand.class,
          EffectCommand.class,
          QuestionCommand.class,
          BudgetCommand.class,
          DocumentCommand.class,
          ValueCommand.class,
          ConflictCommand.class,
          StoreCommand.class,
          WatchCommand.class);

  /** The help shows these below the commands that other modules add. */
  private static final List<Class<?>> LAST =
      List.of(
          ServerCommands.Server.class,
          ServerCommands.Config.class,
          ServerCommands.Rescue.class,
          ServerCommands.Inspect.class,
          CompletionCommand.class,
          TrainCommand.class,
          HelpCommand.class);

  private Main() {}

  public static CommandLine commandLine() {
    CommandLine caxton = new CommandLine(new Main());
    FIRST.forEach(caxton::addSubcommand);
    ServiceLoader.load(AddedCommand.class).forEach(caxton::addSubcommand);
    if (!caxton.getSubcommands().containsKey("demo")) {
      caxton.addSubcommand(ToolCommands.Demo.class).addSubcommand(ToolCommands.Bench.class);
    }
    LAST.forEach(caxton::addSubcommand);
    return configure(caxton);
  }

  /** Builds only the command that the arguments name, because the whole tree is slow to build. */
  public static CommandLine commandLineFor(String... args) {
    return named(FIRST, List.of(args))
        .map(command -> configure(new CommandLine(new Main()).addSubcommand(command)))
        .orElseGet(Main::commandLine);
  }

  private static Optional<CommandLine> named(List<Class<?>> candidates, List<String> words) {
    for (Class<?> candidate : candidates) {
      Command command = candidate.getAnnotation(Command.class);
      if (!words.isEmpty() && command.name().equals(words.getFirst())) {
        // A group that is directly followed by one of its commands contributes only its name.
        return named(List.of(command.subcommands()), words.subList(1, words.size()))
            .map(
                child ->
                    new CommandLine(CommandSpec.create().name(command.name())).addSubcommand(child))
            .or(() -> Optional.of(new CommandLine(candidate)));
      }
    }
    return Optional.empty();
  }

  private static CommandLine configure(CommandLine caxton) {
    caxton.getSubcommands().values().forEach(Main::tellVersion);
    return LiteralArguments.configure(caxton)
        .setUsageHelpAutoWidth(true)
        .setHelpFactory(GroupedHelp::new)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .registerConverter(Path.class, new PathConverter())
        .setExecutionStrategy(new CheckedValues())
        .setExecutionExceptionHandler(new Failures())
        .setParameterExceptionHandler(new UsageErrors());
  }

  /** Each command has the option. */
  private static void tellVersion(CommandLine command) {
    command.getCommandSpec().versionProvider(new VersionLine());
    command.getSubcommands().values().forEach(Main::tellVersion);
  }

  public static void main(String[] args) throws InterruptedException {
    // What a command prints and takes is the same on every machine.
    Locale.setDefault(Locale.ROOT);
    DnsCache.shorten();
    Thread setup = LibrarySetup.start(args);
    CommandLine commands =
        commandLineFor(args)
            .setOut(
                new PrintWriter(
                    new OutputStreamWriter(new StandardOutput(), StandardCharsets.UTF_8), true));
    setup.join();
    System.exit(
        LostLetters.refuse(args, commands.getErr()).orElseGet(() -> commands.execute(args)));
  }
}
