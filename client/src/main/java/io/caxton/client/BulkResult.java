package io.caxton.client;

import io.caxton.v1.ChangeTasksResponse;
import io.caxton.v1.RefusedTask;
import java.util.ArrayList;
import java.util.List;

/**
 * How far a change of many tasks is, or what came of it.
 *
 * @param matching tasks that met the filter at first
 * @param changed how many were changed; below feature level 8, without those whose response was
 *     lost
 * @param refused how many could not be changed
 * @param examples of the refused ones, at most 100
 */
public record BulkResult(long matching, long changed, long refused, List<RefusedTask> examples) {
  private static final int EXAMPLES_MAX = 100;

  static final BulkResult NOTHING = new BulkResult(0, 0, 0, List.of());

  BulkResult plus(ChangeTasksResponse page) {
    List<RefusedTask> all = new ArrayList<>(examples);
    page.getRefusedList().stream().limit(EXAMPLES_MAX - examples.size()).forEach(all::add);
    return new BulkResult(
        Math.max(matching, page.getMatching()),
        changed + page.getChanged(),
        refused + page.getRefusedCount(),
        List.copyOf(all));
  }
}
