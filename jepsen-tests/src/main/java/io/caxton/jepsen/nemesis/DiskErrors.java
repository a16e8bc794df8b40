package io.caxton.jepsen.nemesis;

/** What a node says when its disk fails: it must say so, and stop. */
final class DiskErrors {
  private DiskErrors() {}

  static boolean explain(String errorLine) {
    return errorLine.contains("FATAL, this node halts")
        || errorLine.contains("a snapshot was not written")
        || errorLine.contains("died, the node stops")
        || errorLine.contains("Failed to flush")
        || errorLine.contains("SegmentedRaftLog")
        || errorLine.contains("LifeCycle")
        || errorLine.contains("IOException")
        // In the middle of a start: a folder that cannot be looked at, and Ratis after a failed
        // read.
        || errorLine.contains("cannot be opened: java.nio.file.FileAlreadyExistsException")
        || errorLine.contains("cannot be created: java.nio.file.FileAlreadyExistsException")
        || errorLine.endsWith("cannot be opened: Not marked!")
        || errorLine.contains("cannot be opened: Failed to FORMAT a new storage dir")
        || errorLine.contains("Input/output error");
  }
}
