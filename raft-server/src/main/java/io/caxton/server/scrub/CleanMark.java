package io.caxton.server.scrub;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Remembers the last scrub that this node completed. If the file is lost, the node repeats the last
 * steps.
 */
final class CleanMark {
  private final Path file;
  private volatile long position;

  CleanMark(Path file) {
    this.file = file;
    try {
      position = Long.parseLong(Files.readString(file).strip());
    } catch (IOException | NumberFormatException missingOrTorn) {
      position = 0;
    }
  }

  long position() {
    return position;
  }

  void set(long clean) throws IOException {
    // The directory also has the parity files, whose deletion must be durable first.
    sync(Files.createDirectories(file.getParent()));
    sync(Files.writeString(file, clean + "\n"));
    position = clean;
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
