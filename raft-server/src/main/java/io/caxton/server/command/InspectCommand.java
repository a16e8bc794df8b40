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
        "Check the data directories of stopped nodes and report which is the best one"
            + " to recover from. This command changes nothing.",
    footer = {"", "The exit code is 1 if no directory is usable."})
final class InspectCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "DATA-DIR",
      arity = "1..*",
      description = "Data directories of stopped nodes, all from the same cluster.")
  private List<Path> directories;

  @Option(
      names = "--after",
      paramLabel = "INDEX",
      description =
          "Instead of the report, print the client requests logged after this Raft log "
              + "index, one JSON object per line. Pass a backup's log_index to see what the "
              + "backup is missing. The output includes rejected and retried requests.")
  private Long after;

  @Option(names = "--json", description = "Print the report as one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  private final Map<String, Integer> counts = new TreeMap<>();

  @Override
  public Integer call() {
    if (after != null && (after < 0 || directories.size() > 1)) {
      throw new ParameterException(
          spec.commandLine(),
          "--after requires a log index of 0 or more and exactly one data directory");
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
              best.map(one -> "The best directory to recover from is " + one.directory() + ".")
                  .orElse(
                      "No directory is usable, or the directories belong to different clusters."));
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
            "%s: node %s of cluster %s, log up to entry %d of term %d, %s%n",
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
    err().println("Requests after log entry " + after + ": " + counts);
    one.records().damages().forEach(err()::println);
    long first = one.records().firstIndex().orElse(one.last().index() + 1);
    if (first - 1 > after) {
      err()
          .println(
              "Requests before entry "
                  + first
                  + " are not shown, because that part of the log has been compacted.");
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
