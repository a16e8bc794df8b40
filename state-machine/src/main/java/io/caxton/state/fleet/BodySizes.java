package io.caxton.state.fleet;

import io.caxton.state.index.ConversationKeys;
import io.caxton.state.index.StreamKeys;
import io.caxton.v1.AgentCheckpoints;
import io.caxton.v1.Checkpoint;
import io.caxton.v1.Conversation;
import io.caxton.v1.StoredRun;
import java.util.OptionalLong;

/**
 * Measures one fleet's events, checkpoints, messages and output parts, which are stored outside
 * their rows. Tables count the changes, and the first reader adds what the snapshot held, so that
 * loading needs no scan. Thread-safe.
 */
final class BodySizes {
  private OptionalLong loaded = OptionalLong.empty();

  synchronized long total(FleetView fleet, long added) {
    if (loaded.isEmpty()) {
      loaded =
          OptionalLong.of(
              FleetTable.ALL.stream().mapToLong(table -> table.scanBodyBytes(fleet)).sum() - added);
    }
    return loaded.getAsLong() + added;
  }

  static long of(AgentCheckpoints row) {
    long bytes = row.getUpload().getBytes();
    for (Checkpoint checkpoint : row.getCheckpointsList()) {
      bytes += checkpoint.hasReference() ? 0 : checkpoint.getSizeBytes();
    }
    return bytes;
  }

  static long of(Conversation row) {
    long count = row.getLastSeq() - row.getFirstSeq() + 1;
    return StreamKeys.storedBytes(count, ConversationKeys.bodyBytes(row, count));
  }

  static long of(StoredRun row) {
    return StreamKeys.storedBytes(row.getParts(), row.getPartsBytes());
  }
}
