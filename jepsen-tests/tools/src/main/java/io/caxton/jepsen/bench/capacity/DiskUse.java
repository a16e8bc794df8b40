package io.caxton.jepsen.bench.capacity;

import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.cluster.LocalNode;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;

/** Measures the data directories of nodes, which may be deleting files at the same time. */
final class DiskUse extends SimpleFileVisitor<Path> {
  private final boolean withLog;
  private long bytes;

  private DiskUse(boolean withLog) {
    this.withLog = withLog;
  }

  /** The size of the largest data directory. */
  static long total(LocalCluster cluster) throws IOException {
    return largest(cluster, true);
  }

  /** Excludes the Raft log, whose size does not depend on the number of stored items. */
  static long withoutLog(LocalCluster cluster) throws IOException {
    return largest(cluster, false);
  }

  private static long largest(LocalCluster cluster, boolean withLog) throws IOException {
    long largest = 0;
    for (LocalNode node : cluster.nodes()) {
      DiskUse use = new DiskUse(withLog);
      Files.walkFileTree(node.dataDir(), use);
      largest = Math.max(largest, use.bytes);
    }
    return largest;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
    if (withLog || !file.getFileName().toString().startsWith("log_")) {
      bytes += attributes.size();
    }
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
    if (failure instanceof NoSuchFileException) {
      return FileVisitResult.CONTINUE;
    }
    throw failure;
  }
}
