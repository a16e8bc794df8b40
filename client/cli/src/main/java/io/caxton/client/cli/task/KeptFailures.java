package io.caxton.client.cli.task;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ChangeTasksResponse;
import io.caxton.v1.Page;
import io.caxton.v1.RepairedEntry;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.List;

/** Finds the runs that a bulk resume would not repair fully, which its examples may not show. */
final class KeptFailures {
  private static final int TASKS_MAX = 1_000;
  private static final int PAGE_SIZE = 50;
  private static final int NAMED_MAX = 50;

  private KeptFailures() {}

  static String beyond(
      CaxtonClient client, ChangeTasksRequest request, ChangeTasksResponse examples) {
    if (examples.getMatching() <= examples.getTasksCount()
        || examples.getTasksList().stream().noneMatch(Task::hasRepair)) {
      return "";
    }
    List<String> ids = new ArrayList<>();
    Page.Builder page = Page.newBuilder().setSize(PAGE_SIZE);
    int checked = 0;
    do {
      ChangeTasksResponse response =
          CaxtonException.join(
              client.tasks().change(request.toBuilder().setPreview(true).setPage(page).build()));
      checked += response.getTasksCount();
      response.getTasksList().stream()
          .filter(
              task ->
                  !task.getRepair().getRejection().isEmpty()
                      || task.getRepair().getTruncated()
                      || !task.getRepair().getEntriesList().stream()
                          .allMatch(RepairedEntry::getRunsAgain))
          .forEach(task -> ids.add(task.getId()));
      page.setToken(response.getNextPageToken());
    } while (!page.getToken().isEmpty() && checked < TASKS_MAX);
    String counts =
        "Of the %s%d tasks, %d may keep a failure"
            .formatted(page.getToken().isEmpty() ? "" : "first ", checked, ids.size());
    return ids.isEmpty()
        ? counts + ".\n"
        : counts
            + ": "
            + String.join(", ", ids.stream().limit(NAMED_MAX).toList())
            + (ids.size() > NAMED_MAX ? ", …" : "")
            + "\nSee each with 'caxton run resume ID --preview'.\n";
  }
}
