package io.caxton.client.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** How far a server has come with its data directory, as its own files there say. */
enum NodeData {
  /** No server was ever here, or what it had is gone. */
  NONE,
  /** A first start began and did not get to a cluster: nothing can be lost. */
  BEGUN,
  /** The node is or was in a cluster. */
  MEMBER;

  /** Written by the server before it takes part in a cluster, and never removed by it. */
  private static final String IDENTITY = "identity";

  private static final String LOCK = "lock";
  private static final String NOT_YET = "phase PREPARED";

  static NodeData of(Path directory) throws IOException {
    Path identity = directory.resolve(IDENTITY);
    if (Files.exists(identity)) {
      return Files.readAllLines(identity).contains(NOT_YET) ? BEGUN : MEMBER;
    }
    if (Files.exists(directory.resolve("raft"))) {
      return MEMBER;
    }
    return Files.exists(directory.resolve(LOCK)) ? BEGUN : NONE;
  }

  /** Makes a first start that did not get to a cluster undone; the server must be down. */
  static void forget(Path directory) throws IOException {
    if (of(directory) == BEGUN) {
      Files.deleteIfExists(directory.resolve(IDENTITY));
    }
  }
}
