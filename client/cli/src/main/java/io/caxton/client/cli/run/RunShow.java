package io.caxton.client.cli.run;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.RecordedEffect;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "show",
    description = {
      "Shows a run's timeline: its steps, waits, children, failed attempts and cost.",
      "Start times are relative to the task's submission. Long results are shortened unless you use"
          + " --full, --key or --json."
    },
    footer = {
      "",
      "Examples:",
      "  caxton run show order-17",
      "  caxton run show order-17 --key model/3"
    })
final class RunShow extends ClientCommand {
  private static final int FAILURES_READ_MAX = 100;

  @Mixin private RunSelector selector;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "Show only the entry with this key, with its whole result.")
  private String key;

  @Option(names = "--full", description = "Do not shorten the input, results and error messages.")
  private boolean full;

  @Override
  public int run(CaxtonClient client) {
    boolean whole = full || key != null || connection.json();
    GetRunRequest.Builder request =
        GetRunRequest.newBuilder().setResultBytesMax(whole ? 0 : EntryText.BYTES_NEEDED);
    GetRunResponse history =
        key == null ? withFailures(client, selector.read(client, request)) : readKey(client);
    RunTimeline timeline = new RunTimeline(history, new EntryText(whole));
    print(
        () -> {
          Map<String, Object> object = ProtoJson.of(history);
          object.remove("next_page_token");
          if (key == null) {
            object.put("cost", timeline.cost().stream().map(ProtoJson::of).toList());
          }
          return object;
        },
        key == null ? timeline::text : timeline::entrySheets);
    return ExitCode.OK;
  }

  /** Reads the latest failures again, because a shortened record cannot be parsed. */
  private GetRunResponse withFailures(CaxtonClient client, GetRunResponse history) {
    GetRunResponse.Builder completed = history.toBuilder();
    Map<String, RecordedEffect.Builder> shortened = new HashMap<>();
    completed.getEntriesBuilderList().reversed().stream()
        .filter(entry -> entry.getTruncated() && FailureRecord.mayBeIn(entry.build()))
        .limit(FAILURES_READ_MAX)
        .forEach(entry -> shortened.put(entry.getKey(), entry));
    if (!shortened.isEmpty()) {
      GetRunRequest.Builder request =
          GetRunRequest.newBuilder()
              .addAllKeys(shortened.keySet())
              .setResultBytesMax(FailureRecord.BYTES_MAX);
      selector
          .read(client, request)
          .getEntriesList()
          .forEach(entry -> shortened.get(entry.getKey()).clear().mergeFrom(entry));
    }
    return completed.build();
  }

  private GetRunResponse readKey(CaxtonClient client) {
    GetRunResponse found = selector.read(client, GetRunRequest.newBuilder().addKeys(key));
    if (found.getEntriesCount() > 0) {
      return found;
    }
    // The server cannot look up derived entries, such as the tasks of a group, by key.
    List<RecordedEffect> derived =
        selector.read(client, GetRunRequest.newBuilder()).getEntriesList().stream()
            .filter(entry -> entry.getKey().equals(key))
            .toList();
    if (derived.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "the run has no entry with the key '" + key + "'",
          "Omit --key to list its entries.");
    }
    return found.toBuilder().addAllEntries(derived).build();
  }
}
