package io.caxton.server.command;

import com.google.gson.Gson;
import com.google.protobuf.util.JsonFormat;
import io.caxton.server.rescue.Inspection;
import io.caxton.state.Commands;
import io.caxton.v1.Command;
import io.caxton.v1.Record;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@CommandLine.Command(
    name = "inspect",
    mixinStandardHelpOptions = true,
    description =
        "Says what the data directories of stopped nodes hold, and which is the best. Changes"
            + " nothing.",
    footer = {"", "Exit code 1 if none is usable."})
final class InspectCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DATA-DIR", arity = "1..*", description = "Of one cluster.")
  private List<Path> directories;

  @Option(
      names = "--after",
      paramLabel = "INDEX",
      description =
          "Instead print what clients sent behind this entry of the log, a line of JSON each: what"
              + " a backup with this log_index lacks. Refused and repeated calls are among them.")
  private Long after;

  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  private final Map<String, Integer> counts = new TreeMap<>();

  @Override
  public Integer call() {
    if (after != null && (after < 0 || directories.size() > 1)) {
      throw new ParameterException(
          spec.commandLine(), "--after takes an index from 0 on, and one directory");
    }
    List<Inspection> all = new ArrayList<>();
    for (Path directory : directories) {
      try {
        all.add(Inspection.of(directory));
        if (after != null) {
          listCalls(all.getLast());
          return 0;
        }
      } catch (IOException e) {
        err().println("caxton: " + directory + ": " + e.getMessage());
      }
    }
    if (after != null) {
      return 1;
    }
    Optional<Inspection> best = Inspection.best(all);
    if (json) {
      out()
          .println(
              new Gson()
                  .toJson(
                      Map.of(
                          "best",
                          best.map(one -> one.identity().nodeId()).orElse(""),
                          "directories",
                          all.stream().map(InspectCommand::object).toList())));
    } else {
      all.forEach(this::tell);
      out()
          .println(
              best.map(one -> "The best is " + one.directory() + ".")
                  .orElse("None is usable, or they are not of one cluster."));
    }
    return best.isPresent() ? 0 : 1;
  }

  private static Map<String, Object> object(Inspection one) {
    return new TreeMap<>(
        Map.of(
            "directory",
            one.directory().toString(),
            "node_id",
            one.identity().nodeId(),
            "cluster",
            one.identity().clusterKey(),
            "term",
            one.last().term(),
            "log_index",
            one.last().index(),
            "snapshot_index",
            one.snapshotIndex(),
            "damaged",
            one.damages(),
            "usable",
            one.usable()));
  }

  private void tell(Inspection one) {
    out()
        .printf(
            "%s: node %s of %s, log up to entry %d of term %d, %s%n",
            one.directory(),
            one.identity().nodeId(),
            one.identity().clusterKey(),
            one.last().index(),
            one.last().term(),
            one.usable() ? "usable" : "NOT USABLE");
    one.damages().forEach(damage -> out().println("  " + damage));
  }

  private void listCalls(Inspection one) throws IOException {
    one.records().forEachAfter(after, this::print);
    err().println("Calls behind entry " + after + ": " + counts);
    one.records().damages().forEach(err()::println);
    long first = one.records().firstIndex().orElse(one.last().index() + 1);
    if (first - 1 > after) {
      err().println("Those before entry " + first + " are not in this log any more.");
    }
  }

  private void print(Record record, long index) {
    for (Command command : record.getCommandsList()) {
      if (Commands.call(command).getSessionId() != 0 || command.hasChangeFoundTasks()) {
        counts.merge(command.getRequestCase().name().toLowerCase(Locale.ROOT), 1, Integer::sum);
        try {
          out()
              .printf(
                  "{\"log_index\":%d,\"wall_millis\":%d,\"command\":%s}%n",
                  index,
                  record.getWallMillis(),
                  JsonFormat.printer()
                      .preservingProtoFieldNames()
                      .omittingInsignificantWhitespace()
                      .print(command));
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }

  private PrintWriter err() {
    return spec.commandLine().getErr();
  }
}
