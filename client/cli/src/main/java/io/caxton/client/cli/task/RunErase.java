package io.caxton.client.cli.task;

import io.caxton.client.BulkResult;
import io.caxton.client.CaxtonClient;
import io.caxton.client.ErasedRuns;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Text;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ChangeTasksResponse;
import io.caxton.v1.ErasureReport;
import io.caxton.v1.ListDocumentsRequest;
import io.caxton.v1.Page;
import io.caxton.v1.RefusedTask;
import io.caxton.v1.Task;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Destructive
@Command(
    name = "erase",
    description = {
      "Permanently deletes runs in any state, with their descendants, forks, histories, questions,"
          + " signals and output.",
      "Without --yes, it only shows what would be erased. Running runs are stopped without their"
          + " cleanups. If the command is interrupted, run it again. The exit code is 1 if"
          + " something could not be erased or an ID matches no run."
    },
    footer = {
      "",
      "Examples:",
      "  caxton run erase order-17 order-18",
      "  caxton run erase --label customer=17 --documents customers/17/ --yes"
    })
public final class RunErase extends ClientCommand {
  private static final int EXAMPLES = 10;

  @Parameters(
      paramLabel = "ID",
      arity = "0..*",
      description = "The ids of the runs. Omit them to select runs with the filter options.")
  private List<String> ids = List.of();

  @Mixin private TaskCommand.TaskFilterOptions filter;

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description =
          "Include only runs with this label. Repeat the option to require several labels.")
  private Map<String, String> labels = Map.of();

  @Option(
      names = "--documents",
      paramLabel = "PREFIX",
      description =
          "Also delete the documents whose keys start with this prefix. Repeat the option for"
              + " several prefixes.")
  private List<String> prefixes = List.of();

  @Option(names = "--yes", description = "Erase the runs instead of previewing them.")
  private boolean yes;

  private final List<Task> examples = new ArrayList<>();
  private final List<RefusedTask> rejected = new ArrayList<>();
  private final List<String> unknown = new ArrayList<>();
  private final Set<String> keptBy = new TreeSet<>();
  private long matching;
  private long changed;
  private long refused;
  private long related;
  private long questions;
  private long documents;
  private boolean truncated;

  @Override
  public int run(CaxtonClient client) {
    for (TaskFilter selection : selections()) {
      long before = matching + related;
      ErasureReport report = yes ? erase(client, selection) : preview(client, selection);
      related += report.getRelatedTasks();
      questions += report.getQuestions();
      documents += report.getDocuments();
      truncated |= report.getTruncated();
      keptBy.addAll(report.getKeptByList());
      if (!ids.isEmpty() && matching + related == before) {
        unknown.add(selection.getTaskId());
      }
    }
    ids.forEach(keptBy::remove);
    // Documents go last, because a running run could write them again.
    for (String prefix : prefixes) {
      documents +=
          yes
              ? join(client.documents().deletePrefix(prefix))
              : client
                  .documents()
                  .scan(
                      ListDocumentsRequest.newBuilder().setPrefix(prefix).setKeysOnly(true).build())
                  .count();
    }
    print(
        () ->
            Json.object(
                "preview",
                !yes,
                "matching",
                matching,
                "changed",
                changed,
                "related_tasks",
                related,
                "questions",
                questions,
                "documents",
                documents,
                "truncated",
                truncated,
                "kept_by",
                List.copyOf(keptBy),
                "unknown_ids",
                unknown,
                "tasks",
                examples.stream().map(ProtoJson::of).toList(),
                "refused",
                refused,
                "refused_tasks",
                rejected.stream().map(ProtoJson::of).toList()),
        this::text);
    return refused == 0 && unknown.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  private List<TaskFilter> selections() {
    TaskFilter options = filter.filter(Names.labels(labels));
    if (ids.contains("") || prefixes.contains("")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          (ids.contains("") ? "ID" : "--documents") + " is empty, which would select everything",
          "");
    }
    if (ids.isEmpty() && options.equals(TaskFilter.getDefaultInstance())) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "an erasure requires an ID or at least one filter option",
          "Select runs with options such as --label, --queue or --prefix.");
    }
    return ids.isEmpty()
        ? List.of(options)
        : ids.stream().distinct().map(id -> options.toBuilder().setTaskId(id).build()).toList();
  }

  private ErasureReport preview(CaxtonClient client, TaskFilter selection) {
    ChangeTasksRequest.Builder request =
        ChangeTasksRequest.newBuilder()
            .setFilter(selection)
            .setChange(TaskChange.TASK_CHANGE_ERASE)
            .setPreview(true)
            .setPage(Page.newBuilder().setSize(EXAMPLES));
    ChangeTasksResponse page = join(client.tasks().change(request.build()));
    while (!page.hasErasure()) {
      err().println("counting related tasks and questions");
      request.getPageBuilder().setToken(page.getNextPageToken());
      page = join(client.tasks().change(request.build()));
    }
    matching += page.getMatching();
    examples.addAll(page.getTasksList());
    return page.getErasure();
  }

  private ErasureReport erase(CaxtonClient client, TaskFilter selection) {
    AtomicInteger pages = new AtomicInteger();
    ErasedRuns erased =
        join(
            client
                .tasks()
                .erase(
                    selection,
                    now -> {
                      if (pages.incrementAndGet() > 1) {
                        BulkResult done = now.selected();
                        err()
                            .println(
                                "erased "
                                    + Text.count(done.changed())
                                    + " of "
                                    + Text.plural(done.matching(), "selected run")
                                    + (done.changed() < done.matching()
                                        ? ""
                                        : "; deleting their descendants and histories"));
                      }
                    }));
    matching += erased.selected().matching();
    changed += erased.selected().changed();
    refused += erased.selected().refused();
    rejected.addAll(erased.selected().examples());
    return erased.report();
  }

  private String text() {
    List<String> lines = new ArrayList<>();
    if (!examples.isEmpty()) {
      lines.add(
          TaskText.table(examples).toString().stripTrailing()
              + (matching > examples.size() ? "\n…" : ""));
    }
    rejected.forEach(each -> lines.add("Not erased: " + each.getRefusal().getMessage()));
    unknown.forEach(
        id ->
            lines.add(
                "No run matches the id "
                    + id
                    + ". If it has expired, select what it left with --root "
                    + id
                    + "."));
    keptBy.forEach(
        id ->
            lines.add(
                "The parent "
                    + id
                    + " keeps its child's outcome, which its replay needs. Erase the parent to"
                    + " delete that copy."));
    if (truncated) {
      lines.add("The preview reached its counting limit. The erasure has no limit.");
    }
    String atLeast = truncated ? "at least " : "";
    lines.add(
        "%s, %s, %s and %s %s"
            .formatted(
                Text.plural(yes ? changed : matching, "run"),
                atLeast + Text.plural(related, "related task"),
                atLeast + Text.plural(questions, "question"),
                atLeast + Text.plural(documents, "document"),
                yes ? "erased." : "would be erased. Add --yes to confirm."));
    if (yes) {
      lines.add("To remove the bytes from the nodes' files, run 'caxton cluster scrub'.");
      lines.add(
          "Then replace older backups. An object store needs 'caxton store prune' twice, each after"
              + " its --grace period.");
    }
    return String.join("\n", lines);
  }
}
