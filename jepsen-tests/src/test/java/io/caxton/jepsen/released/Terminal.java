package io.caxton.jepsen.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine;

/** Types commands of bin/caxton with --json, and notes what scripts see of them. */
final class Terminal {
  private final List<String> always;
  private final SortedMap<String, String> seen = new TreeMap<>();

  /**
   * @param always options that every command gets
   */
  Terminal(String... always) {
    this.always = List.of(always);
  }

  SortedMap<String, String> seen() {
    return seen;
  }

  /** One that succeeds; gives its object, the last one if it prints several. */
  JsonObject run(String command) {
    return type("", command);
  }

  /**
   * One that is refused; its exit code is noted, too.
   *
   * @param why names the case
   */
  void refused(String why, String command) {
    type(why, command);
  }

  private JsonObject type(String why, String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(always);
    words.add("--json");
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine line =
        io.caxton.client.cli.Main.commandLineFor(words.toArray(String[]::new))
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true));
    int ended = line.execute(words.toArray(String[]::new));
    assertThat(ended == 0)
        .as("whether 'caxton %s' succeeds; it said %s%s", command, out, err)
        .isEqualTo(why.isEmpty());
    JsonArray objects = new JsonArray();
    out.toString().lines().map(JsonParser::parseString).forEach(objects::add);
    assertThat(objects).as("what %s prints: %s", command, err).isNotEmpty();
    for (JsonElement object : objects) {
      // Errors look the same everywhere.
      boolean error = object.getAsJsonObject().has("error");
      JsonFacts.add(error ? "caxton" : name(line), object, seen);
    }
    if (!why.isEmpty()) {
      seen.put(name(line) + ", " + why, "exit " + ended);
    }
    return objects.get(objects.size() - 1).getAsJsonObject();
  }

  private static String name(CommandLine root) {
    CommandLine.ParseResult result = root.getParseResult();
    while (result.hasSubcommand()) {
      result = result.subcommand();
    }
    return result.commandSpec().qualifiedName();
  }
}
