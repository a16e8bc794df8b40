package io.caxton.server.engine;

import io.caxton.state.StateMachine;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.v1.SnapshotRun;
import java.util.HashSet;
import java.util.LongSummaryStatistics;
import java.util.Set;

/**
 * The files of the live state at one moment.
 *
 * @param obsoleteBytes the size of the files that only existing snapshots still need
 */
public record FileUsage(
    long tableFiles, long tableBytes, long largestTableFileBytes, long obsoleteBytes) {
  static final FileUsage NONE = new FileUsage(0, 0, 0, 0);

  /** Each page of 8 KiB has a checksum of four bytes. */
  private static final int FILE_BYTES_PER_HEAP_BYTE = 2_048;

  /** Needs the state lock. */
  static FileUsage of(StateMachine machine, SnapshotStore store) {
    Set<SnapshotRun> files = new HashSet<>(machine.tableFiles());
    LongSummaryStatistics tables =
        files.stream().mapToLong(SnapshotRun::getLengthBytes).summaryStatistics();
    machine.freezeBodyRuns().runs().forEach(run -> files.add(run.run()));
    return new FileUsage(
        tables.getCount(),
        tables.getSum(),
        Math.max(0, tables.getMax()),
        store.obsoleteBytes(files));
  }

  /** The heap that the page checksums of the table files take. */
  public long heapBytes() {
    return tableBytes / FILE_BYTES_PER_HEAP_BYTE;
  }
}
