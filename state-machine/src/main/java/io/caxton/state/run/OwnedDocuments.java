package io.caxton.state.run;

import io.caxton.state.check.Checks;
import io.caxton.state.document.DocumentChecks;
import io.caxton.state.document.DocumentRoom;
import io.caxton.state.document.DocumentStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.replica.Replica;
import io.caxton.state.replica.WorkLimit;
import io.caxton.state.result.Refusals;
import io.caxton.v1.ChangedTasks;
import io.caxton.v1.PurgeDocumentsResponse;
import io.caxton.v1.Refusal;
import io.caxton.v1.StoredRun;
import java.util.List;
import java.util.Optional;

/** The documents that are erased with a run. */
public record OwnedDocuments(Replica replica, RunStore runs, DocumentStore documents)
    implements DocumentRoom.Owners {
  @Override
  public Optional<Refusal> claim(Fleet fleet, String taskId, List<String> prefixes) {
    if (prefixes.isEmpty()) {
      return Optional.empty();
    }
    StoredRun run = runs.rows.get(fleet, runs.ofTask(fleet, fleet.tasks().get(taskId)));
    List<String> added =
        prefixes.stream()
            .distinct()
            .filter(each -> !run.getOwnedPrefixesList().contains(each))
            .toList();
    if (run.getOwnedPrefixesCount() + added.size() > DocumentChecks.OWNED_PREFIXES_MAX) {
      return Optional.of(
          Refusals.limit("owned_prefixes of a run", DocumentChecks.OWNED_PREFIXES_MAX));
    }
    runs.rows.put(fleet, run.toBuilder().addAllOwnedPrefixes(added).build());
    return Optional.empty();
  }

  /**
   * False if it stopped at the work limit. The run's task is gone, so no fenced write can follow.
   */
  boolean erase(Fleet fleet, StoredRun run, ChangedTasks.Builder done) {
    for (String prefix : run.getOwnedPrefixesList()) {
      PurgeDocumentsResponse.Builder purged;
      do {
        purged = documents.purge(fleet, prefix);
        done.setErasedDocuments(done.getErasedDocuments() + purged.getDeleted());
        long rows = purged.getMore() ? Checks.ITEMS_MAX : purged.getDeleted();
        replica.work().add(rows * WorkLimit.ROW_OVERHEAD_BYTES);
        if (rows > 0 && replica.work().isExhausted()) {
          return false;
        }
      } while (purged.getMore());
    }
    return true;
  }
}
