package io.caxton.client.cli.saga;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.ListSagasRequest;
import io.caxton.v1.ListSagasResponse;
import io.caxton.v1.ResolveCompensationRequest.Resolution;
import io.caxton.v1.ResolveCompensationResponse;
import io.caxton.v1.Saga;
import io.caxton.v1.SagaState;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "saga",
    mixinStandardHelpOptions = true,
    description = {
      "Manages sagas, which run steps in order and undo them if a step fails.",
      "Each step is a task and can have a compensation, which is a task that undoes it."
          + " Compensations run in reverse order."
    },
    subcommands = {
      SagaSubmit.class,
      SagaCommand.Get.class,
      SagaCommand.ListAll.class,
      SagaCommand.Cancel.class,
      SagaCommand.Resolve.class
    })
public final class SagaCommand {
  @Command(name = "get", description = "Shows a saga and the state of each step.")
  static final class Get extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The saga's id.")
    private String id;

    @Override
    public int run(CaxtonClient client) {
      Saga saga = join(client.sagas().get(id, ListOptions.read(false))).getSaga();
      print(() -> ProtoJson.of(saga), () -> SagaText.whole(saga));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "list",
      description = "Lists sagas, sorted by id.",
      footer = {
        "",
        "Examples:",
        "  caxton saga list --state compensating",
        "  caxton saga list --held --json    # sagas that need an operator"
      })
  static final class ListAll extends ClientCommand {
    @Mixin private ListOptions list;

    @Option(
        names = "--state",
        paramLabel = "STATE",
        split = ",",
        description =
            "List only sagas in these comma-separated states: running, completed, compensating,"
                + " failed, cancelled (default: all).")
    private List<String> states = List.of();

    @Option(
        names = "--prefix",
        paramLabel = "TEXT",
        description = "List only sagas whose ids start with this prefix.")
    private String prefix = "";

    @Option(
        names = "--held",
        description =
            "List only sagas with a held compensation: an undo task that failed or took too long,"
                + " and now waits for 'caxton saga resolve'.")
    private boolean held;

    @Override
    public int run(CaxtonClient client) {
      ListSagasRequest.Builder request =
          ListSagasRequest.newBuilder()
              .addAllStates(states.stream().map(ListAll::state).toList())
              .setIdPrefix(prefix)
              .setHeld(held)
              .addAllLabels(list.labels())
              .setRead(list.read());
      Pages.Items<Saga> sagas =
          Pages.all(
              list.limit(),
              page -> join(client.sagas().list(request.setPage(page).build())),
              ListSagasResponse::getSagasList,
              ListSagasResponse::getNextPageToken);
      print(
          () -> sagas.object("sagas"),
          () ->
              sagas.items().isEmpty() ? "no sagas" : SagaText.table(sagas.items()) + sagas.note());
      return ExitCode.OK;
    }

    private static SagaState state(String name) {
      return Arrays.stream(SagaState.values())
          .filter(state -> state.name().equals("SAGA_STATE_" + name.toUpperCase(Locale.ROOT)))
          .filter(state -> state != SagaState.SAGA_STATE_UNSPECIFIED)
          .findFirst()
          .orElseThrow(
              () ->
                  new CommandFailure(
                      ExitCode.USAGE,
                      "'" + name + "' is not a valid saga state",
                      "Valid states are RUNNING, COMPLETED, COMPENSATING, FAILED, CANCELLED."));
    }
  }

  @Command(
      name = "cancel",
      description = "Cancels a saga's current step and runs the compensations that undo its work.")
  @Destructive
  static final class Cancel extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The saga's id.")
    private String id;

    @Override
    public int run(CaxtonClient client) {
      SagaState state = join(client.sagas().cancel(id));
      print(
          () -> Map.of("state", SagaText.of(state)),
          () -> "saga " + id + " is " + SagaText.of(state));
      return ExitCode.OK;
    }
  }

  /** As the command line says it. */
  enum As {
    DONE(Resolution.RESOLUTION_DONE),
    RETRY(Resolution.RESOLUTION_RETRY);

    private final Resolution sent;

    As(Resolution sent) {
      this.sent = sent;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Command(
      name = "resolve",
      description = "Retries a held compensation (undo task), or marks it as done.",
      footer = {
        "",
        "A compensation is held when it fails permanently, runs out of attempts or takes too long."
            + " It does not run again until you resolve it.",
        "",
        "Examples:",
        "  caxton saga resolve trip-17 --step 2 --as retry",
        "  caxton saga resolve --task order-3/undo --as done    # by task id"
      })
  @Destructive
  static final class Resolve extends ClientCommand {
    @Parameters(paramLabel = "ID", arity = "0..1", description = "The saga's id. Requires --step.")
    private String id;

    @Option(
        names = "--step",
        paramLabel = "N",
        description = "The number of the step whose compensation is held, starting at 1.")
    private int step;

    @Option(
        names = "--task",
        paramLabel = "ID",
        description =
            "The task id of the held compensation. Use this instead of a saga id and --step.")
    private String task;

    @Option(
        names = "--as",
        paramLabel = "ACTION",
        required = true,
        description =
            "How to resolve the compensation: 'done' if you have undone the step manually, or"
                + " 'retry' to run the compensation again now.")
    private As as;

    @Override
    public int run(CaxtonClient client) {
      if ((id == null) == (task == null) || (task == null) == (step == 0)) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "the arguments do not identify exactly one compensation",
            "Give either a saga id with --step, or only --task.");
      }
      ResolveCompensationResponse resolved =
          join(
              task == null
                  ? client.sagas().resolve(id, step, as.sent)
                  : client.sagas().resolveTask(task, as.sent));
      print(
          () -> ProtoJson.of(resolved),
          () -> "task " + resolved.getTaskId() + " is " + Names.of(resolved.getState()));
      return ExitCode.OK;
    }
  }
}
