package io.caxton.client.cli.dead;

import io.caxton.client.cli.text.Names;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.DeadFilter;
import io.caxton.v1.DeadResult;
import io.caxton.v1.DeadSelection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Which dead letters a command is about, and what came of each. */
final class DeadChoice {
  @Parameters(
      paramLabel = "ID",
      arity = "0..*",
      description = "The ids of the dead tasks. Omit them to select with --queue instead.")
  private List<String> ids = List.of();

  @Option(
      names = "--queue",
      paramLabel = "NAME",
      description =
          "Select the dead tasks in this queue. Narrow the selection with --prefix, --cause or"
              + " --label.")
  private String queue = "";

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Select only tasks whose ids start with this prefix. Requires --queue.")
  private String prefix = "";

  @Option(
      names = "--cause",
      paramLabel = "CAUSE",
      description =
          "Select only tasks whose last failure had this cause, such as failed, lease_ended,"
              + " agent_lost or attempt_timeout. Requires --queue.")
  private String cause = "";

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description =
          "Select only tasks with this label. Repeat the option to require several labels. Requires"
              + " --queue.")
  private Map<String, String> labels = Map.of();

  /** What one call answered. */
  record Step(List<DeadResult> results, long nextOrder) {}

  /** Goes on until all of the choice are done. */
  List<DeadResult> run(Function<DeadSelection, Step> call) {
    boolean filtered = !prefix.isEmpty() || !cause.isEmpty() || !labels.isEmpty();
    if (ids.isEmpty() == queue.isEmpty() || (!ids.isEmpty() && filtered)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "give either task ids or --queue, but not both",
          "--prefix, --cause and --label require --queue. List the dead tasks with 'caxton dead"
              + " list'.");
    }
    if (!ids.isEmpty()) {
      return call.apply(DeadSelection.newBuilder().addAllTaskIds(ids).build()).results();
    }
    DeadFilter.Builder filter =
        DeadFilter.newBuilder()
            .setQueue(queue)
            .setIdPrefix(prefix)
            .setCause(cause)
            .addAllLabels(Names.labels(labels));
    List<DeadResult> results = new ArrayList<>();
    do {
      Step step = call.apply(DeadSelection.newBuilder().setFilter(filter).build());
      results.addAll(step.results());
      filter.setAfterOrder(step.nextOrder());
    } while (filter.getAfterOrder() != 0);
    return results;
  }

  static Map<String, Object> object(List<DeadResult> results) {
    List<Object> tasks = new ArrayList<>();
    for (DeadResult result : results) {
      Map<String, Object> task = new LinkedHashMap<>();
      task.put("task_id", result.getTaskId());
      if (!result.getNewTaskId().isEmpty()) {
        task.put("new_task_id", result.getNewTaskId());
      }
      if (result.hasRefusal()) {
        task.put("reason", result.getRefusal().getReason().name());
        task.put("message", result.getRefusal().getMessage());
      }
      tasks.add(task);
    }
    return Map.of("tasks", tasks);
  }

  static String text(List<DeadResult> results, String done) {
    StringBuilder out = new StringBuilder();
    for (DeadResult result : results) {
      out.append(result.getTaskId()).append("  ");
      if (result.hasRefusal()) {
        out.append(result.getRefusal().getMessage());
      } else {
        out.append(done).append(result.getNewTaskId());
      }
      out.append('\n');
    }
    return results.isEmpty() ? "no dead tasks" : out.toString();
  }

  static int exitCode(List<DeadResult> results) {
    return results.stream().anyMatch(DeadResult::hasRefusal) ? ExitCode.FAILED : ExitCode.OK;
  }
}
