package io.caxton.client.cli.conversation;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.v1.AckResult;
import io.caxton.v1.MessageId;
import io.caxton.v1.SettleDeadMessagesRequest.Action;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Decides what becomes of messages that were put aside. */
abstract class ConversationSettle extends ClientCommand {
  private static final int ITEMS_MAX = 1_000;

  @Mixin private DeadMessages dead;

  @Parameters(
      paramLabel = "MESSAGE",
      arity = "0..*",
      description =
          "The dead-lettered messages, each as CONVERSATION#SEQ, such as order-17#3. Omit them to"
              + " select with --agent or --conversation instead.")
  private List<String> names = List.of();

  private final Action action;
  private final String done;

  ConversationSettle(Action action, String done) {
    this.action = action;
    this.done = done;
  }

  @Command(
      name = "redeliver",
      description = "Returns dead-lettered messages to their recipients' inboxes to be retried.",
      footer = {
        "",
        "Exits with code 1 if any message could not be redelivered.",
        "",
        "Example:",
        "  caxton conversation redeliver order-17#3"
      })
  static final class Redeliver extends ConversationSettle {
    Redeliver() {
      super(Action.ACTION_REDELIVER, "queued for redelivery");
    }
  }

  @Command(
      name = "drop",
      description = {
        "Discards dead-lettered messages so that they can no longer be redelivered.",
        "The messages remain in the conversation's history."
      },
      footer = {
        "",
        "Exits with code 1 if any message could not be dropped.",
        "",
        "Example:",
        "  caxton conversation drop --agent worker-1"
      })
  @Destructive
  static final class Drop extends ConversationSettle {
    Drop() {
      super(Action.ACTION_DROP, "dropped");
    }
  }

  @Override
  public final int run(CaxtonClient client) {
    if (names.isEmpty() != dead.areChosen()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "give either message ids or filter options (--agent, --conversation), but not both",
          "List the dead-lettered messages with 'caxton conversation dead'.");
    }
    List<MessageId> ids =
        names.isEmpty()
            ? dead.list(client, Integer.MAX_VALUE, ListOptions.read(false)).items().stream()
                .map(DeadMessages::id)
                .toList()
            : names.stream().map(DeadMessages::id).toList();
    Map<MessageId, AckResult> results = new LinkedHashMap<>();
    for (int from = 0; from < ids.size(); from += ITEMS_MAX) {
      List<MessageId> some = ids.subList(from, Math.min(ids.size(), from + ITEMS_MAX));
      List<AckResult> answers = join(client.conversations().settle(some, action)).getResultsList();
      for (int i = 0; i < some.size(); i++) {
        results.put(some.get(i), answers.get(i));
      }
    }
    print(() -> object(results), () -> text(results));
    return results.values().stream().anyMatch(AckResult::hasRefusal)
        ? ExitCode.FAILED
        : ExitCode.OK;
  }

  private static Map<String, Object> object(Map<MessageId, AckResult> results) {
    List<Object> messages = new ArrayList<>();
    results.forEach(
        (id, result) -> {
          Map<String, Object> message = new LinkedHashMap<>();
          message.put("conversation_id", id.getConversationId());
          message.put("seq", id.getSeq());
          if (result.hasRefusal()) {
            message.put("reason", result.getRefusal().getReason().name());
            message.put("message", result.getRefusal().getMessage());
          }
          messages.add(message);
        });
    return Json.object("messages", messages);
  }

  private String text(Map<MessageId, AckResult> results) {
    StringBuilder out = new StringBuilder();
    results.forEach(
        (id, result) ->
            out.append(DeadMessages.name(id))
                .append("  ")
                .append(result.hasRefusal() ? result.getRefusal().getMessage() : done)
                .append('\n'));
    return results.isEmpty() ? "no dead messages" : out.toString();
  }
}
