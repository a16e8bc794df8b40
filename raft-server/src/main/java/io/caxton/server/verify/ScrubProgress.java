package io.caxton.server.verify;

import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Where the scrub continues after a restart. The file is only a hint, so it is not synced.
 *
 * @param file empty at the start of a pass
 * @param corrupt the files that could not be repaired, whose alert must survive a restart
 */
record ScrubProgress(String file, long offset, List<String> corrupt) {
  static ScrubProgress read(Path path) {
    try {
      List<String> lines = Files.readAllLines(path);
      return new ScrubProgress(
          lines.get(0), Math.max(0, Long.parseLong(lines.get(1))), lines.subList(2, lines.size()));
    } catch (IOException | IndexOutOfBoundsException | NumberFormatException unusable) {
      return new ScrubProgress("", 0, List.of());
    }
  }

  void write(Path path) throws IOException {
    path.getParent().toFile().mkdir();
    Files.writeString(path, file + "\n" + offset + "\n" + String.join("\n", corrupt));
  }

  /** The first byte of this file that the pass has not checked. */
  long next(SnapshotRun run) {
    int order = run.getName().compareTo(file);
    return order < 0 ? run.getLengthBytes() : order == 0 ? offset : 0;
  }
}
