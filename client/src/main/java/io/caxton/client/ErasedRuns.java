package io.caxton.client;

import io.caxton.v1.ChangeTasksResponse;
import io.caxton.v1.ErasureReport;

/**
 * The progress or result of an erasure.
 *
 * @param selected the tasks that matched the filter; the erasure is incomplete if it has rejections
 * @param report what was erased with them; empty until the erasure has ended
 */
public record ErasedRuns(BulkResult selected, ErasureReport report) {
  static final ErasedRuns NOTHING =
      new ErasedRuns(BulkResult.NOTHING, ErasureReport.getDefaultInstance());

  ErasedRuns plus(ChangeTasksResponse page) {
    return new ErasedRuns(selected.plus(page), page.getErasure());
  }
}
