package io.caxton.client.cli.run;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Range;
import io.caxton.client.console.Table;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.DiscardEffectResponse;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.ListEffectsResponse;
import io.caxton.v1.RecordedEffect;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "effect",
    mixinStandardHelpOptions = true,
    description = {
      "Lists, settles and discards effects, the external calls that handlers have recorded.",
      "When a handler is retried, it receives an effect's recorded result instead of making the"
          + " call again."
    },
    subcommands = {EffectCommand.ListAll.class, EffectSettle.class, EffectCommand.Discard.class})
public final class EffectCommand {
  @Command(
      name = "list",
      description = "Lists effects (recorded external calls) in order, grouped by task or message.",
      footer = {"", "Example:", "  caxton effect list --unknown"})
  static final class ListAll extends ClientCommand {
    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "The maximum number of results to list (default: 1000).")
    private int limit = 1_000;

    @Option(
        names = "--task",
        paramLabel = "ID",
        description = "List only the effects of this task. Add --json to see their results.")
    private String task;

    @Option(
        names = "--unknown",
        description =
            "List only effects whose outcome is or was unknown, for example because the agent"
                + " crashed during the call.")
    private boolean unknown;

    @Override
    public int run(CaxtonClient client) {
      Range.check("--limit", limit, 1, Integer.MAX_VALUE);
      ListEffectsRequest.Builder request = ListEffectsRequest.newBuilder().setUnknown(unknown);
      Optional.ofNullable(task).ifPresent(request::setTaskId);
      Pages.Items<RecordedEffect> all =
          Pages.all(
              limit,
              page -> join(client.runs().effects(request.setPage(page).build())),
              ListEffectsResponse::getEffectsList,
              ListEffectsResponse::getNextPageToken);
      Table table =
          new Table("TASK/MESSAGE", "KEY", "STATE", ">TRIES", ">UNKNOWN", "AGENT", "REMARK");
      all.items()
          .forEach(
              one ->
                  table.row(
                      one.getSubject(),
                      one.getKey(),
                      Names.of(one.getState().getValueDescriptor()),
                      one.getTries(),
                      one.getUnknowns(),
                      one.getAgentId(),
                      one.getFailure().isEmpty() ? one.getSettled() : one.getFailure()));
      print(() -> all.object("effects"), () -> table.isEmpty() ? "no effects" : table + all.note());
      return ExitCode.OK;
    }
  }

  @Command(
      name = "discard",
      description = {
        "Discards a dead-lettered task's last recorded result, such as a bad LLM response.",
        "A redrive then makes that call again, with the same idempotency key. A result cannot be"
            + " discarded once the handler has acted on it."
      },
      footer = {
        "",
        "Example:",
        "  caxton effect list --task order-17",
        "  caxton effect discard order-17 model/3",
        "  caxton dead redrive order-17"
      })
  @Destructive
  static final class Discard extends ClientCommand {
    @Parameters(
        index = "0",
        paramLabel = "ID",
        description =
            "The id of the dead-lettered task, or a dead-lettered message as CONVERSATION#SEQ.")
    private String subject;

    @Parameters(
        index = "1",
        paramLabel = "KEY",
        description = "The effect's key, as shown by 'caxton effect list'.")
    private String key;

    @Override
    public int run(CaxtonClient client) {
      DiscardEffectResponse response =
          join(
              client
                  .runs()
                  .discard(
                      DiscardEffectRequest.newBuilder().setSubject(subject).setKey(key).build()));
      print(
          () -> ProtoJson.of(response),
          () ->
              "discarded "
                  + String.join(", ", response.getKeysList())
                  + "; to continue: caxton "
                  + (subject.contains("#") ? "conversation redeliver " : "dead redrive ")
                  + subject);
      return ExitCode.OK;
    }
  }
}
