package io.caxton.client.cli.agent;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.SequenceStream;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Text;
import io.caxton.v1.Event;
import io.caxton.v1.ReadEventsRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "journal",
    description = {
      "Prints the events in an agent's journal, oldest first.",
      "The journal is the event log from which a stateful agent rebuilds its state. Long events are"
          + " shortened. With --json, each line is one complete event."
    },
    footer = {
      "",
      "Examples:",
      "  caxton agent journal worker-1 --last 20",
      "  caxton agent journal worker-1 --from 100 --to 120 --json",
      "  caxton agent journal worker-1 --follow"
    })
public final class AgentJournalShow extends ClientCommand {
  private static final int SHOWN_CHARACTERS = 120;

  @Parameters(paramLabel = "ID", description = "The agent's id.")
  private String id;

  @Option(
      names = "--from",
      paramLabel = "SEQ",
      description = "Start at this sequence number (default: the oldest retained event).")
  private long from;

  @Option(
      names = "--to",
      paramLabel = "SEQ",
      description = "Stop after this sequence number (default: the newest event).")
  private long to;

  @Option(
      names = "--last",
      paramLabel = "N",
      description = "Print only the newest N events. Cannot be combined with --from.")
  private long last;

  @Option(
      names = "--follow",
      description =
          "Keep printing new events until you press Ctrl-C or --count is reached. Cannot be"
              + " combined with --to.")
  private boolean follow;

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "Stop after printing N events (default: no limit).")
  private long count = Long.MAX_VALUE;

  @Option(
      names = "--stale",
      description = "Read from any node, even if its state is out of date. Works without a quorum.")
  private boolean stale;

  private long printed;

  @Override
  public int run(CaxtonClient client) {
    refuse(from > 0 && last > 0, "--from and --last cannot be combined");
    refuse(to > 0 && follow, "--to and --follow cannot be combined");
    ReadEventsRequest request =
        ReadEventsRequest.newBuilder()
            .setAgentId(id)
            .setFromSeq(last > 0 ? newest(client) : from)
            .setToSeq(follow ? 0 : to)
            .setFollow(follow)
            .setRead(ListOptions.read(stale))
            .build();
    CompletableFuture<Void> enough = new CompletableFuture<>();
    try (SequenceStream stream =
        client.journals().read(request, (events, end) -> print(events, enough))) {
      CaxtonException.join(CompletableFuture.anyOf(enough, stream.done()));
    }
    if (printed == 0 && !connection.json()) {
      out().println("no events");
    }
    out().flush();
    return ExitCode.OK;
  }

  private static void refuse(boolean both, String why) {
    if (both) {
      throw new CommandFailure(ExitCode.USAGE, why, "Remove one of the two options.");
    }
  }

  private long newest(CaxtonClient client) {
    var journal = join(client.journals().get(id, ListOptions.read(stale))).getJournal();
    return Math.max(journal.getFirstSeq(), journal.getLastSeq() - last + 1);
  }

  private void print(List<Event> events, CompletableFuture<Void> enough) {
    for (Event event : events) {
      if (printed < count) {
        printed++;
        out().println(connection.json() ? Json.of(ProtoJson.of(event)) : line(event));
      }
    }
    out().flush();
    if (printed >= count) {
      enough.complete(null);
    }
  }

  private static String line(Event event) {
    String key = event.getPartitionKey().isEmpty() ? "" : "[" + event.getPartitionKey() + "] ";
    return event.getSeq()
        + "  "
        + Names.wall(event.getWallMillis())
        + "  "
        + Text.oneLine(key + shown(event.getBody()));
  }

  /** The beginning of long ones. */
  public static String shown(ByteString body) {
    String text = Names.bytes(body);
    return text.length() <= SHOWN_CHARACTERS
        ? text
        : text.substring(0, SHOWN_CHARACTERS) + "… (" + Text.bytes(body.size()) + ")";
  }
}
