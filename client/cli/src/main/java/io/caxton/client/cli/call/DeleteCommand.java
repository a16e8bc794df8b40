package io.caxton.client.cli.call;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Deletes, or ends, the things that are named; or all that meet conditions, after it showed which.
 */
@Destructive
public abstract class DeleteCommand extends ClientCommand {
  private static final int EXAMPLES = 10;

  /** Calls under way at once. */
  private static final int TOGETHER = 100;

  @Parameters(
      paramLabel = "NAME",
      arity = "0..*",
      description =
          "The names or ids to act on. Omit them to select with the filter options instead.")
  private List<String> names = List.of();

  @Option(
      names = "--yes",
      description =
          "Confirm the operation. Without --yes, filter options only preview what they match.")
  private boolean yes;

  private final String noun;
  private final String done;

  /**
   * @param done what has then happened to them
   */
  public DeleteCommand(String noun, String done) {
    this.noun = noun;
    this.done = done;
  }

  /** Whether there are conditions in place of names. */
  public abstract boolean isFiltered();

  /** Those that meet the conditions. */
  public abstract List<String> find(CaxtonClient client);

  public abstract CompletableFuture<?> delete(CaxtonClient client, String name);

  /** Why a named one is not deleted without {@code --yes}; empty if it is. */
  public String warning(CaxtonClient client, String name) {
    return "";
  }

  @Override
  public final int run(CaxtonClient client) {
    if (names.isEmpty() == !isFiltered()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "give either names or filter options, but not both",
          "Run the command with --help to see its filter options.");
    }
    if (names.isEmpty()) {
      List<String> found = find(client);
      return yes ? delete(client, found) : show(found);
    }
    for (String name : yes ? List.<String>of() : names) {
      String warning = warning(client, name);
      if (!warning.isEmpty()) {
        throw new CommandFailure(ExitCode.USAGE, warning, "Add --yes to confirm.");
      }
    }
    return delete(client, names);
  }

  private int show(List<String> found) {
    List<String> examples = found.subList(0, Math.min(EXAMPLES, found.size()));
    print(
        () -> Json.object("preview", true, "matching", found.size(), "names", examples),
        () ->
            found.isEmpty()
                ? "no " + noun + "s"
                : String.join("\n", examples)
                    + (found.size() > EXAMPLES ? "\n…\n" : "\n")
                    + Text.plural(found.size(), noun)
                    + " would be "
                    + done
                    + ". Add --yes to confirm.");
    return ExitCode.OK;
  }

  private int delete(CaxtonClient client, List<String> all) {
    List<Map<String, Object>> refused = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    for (int from = 0; from < all.size(); from += TOGETHER) {
      List<String> some = all.subList(from, Math.min(from + TOGETHER, all.size()));
      List<? extends CompletableFuture<?>> calls =
          some.stream().map(name -> delete(client, name)).toList();
      for (int i = 0; i < some.size(); i++) {
        try {
          join(calls.get(i));
        } catch (CaxtonException failure) {
          if (all.size() == 1) {
            throw failure;
          }
          refused.add(
              Json.object(
                  "name",
                  some.get(i),
                  "reason",
                  failure.reason().name(),
                  "message",
                  failure.getMessage()));
          lines.add(some.get(i) + "  " + failure.getMessage());
        }
      }
    }
    long deleted = (long) all.size() - refused.size();
    lines.add(Text.plural(deleted, noun) + " " + done);
    print(
        () -> Json.object("preview", false, done, deleted, "refused", refused),
        () -> String.join("\n", lines));
    return refused.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }
}
