package io.caxton.server.storage;

import io.caxton.state.limit.FeatureLevel;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The identity on disk: a few lines of text a human can read, the last one their CRC32C. Replaced
 * as a whole: temporary name, fsync, rename, fsync of the directory.
 */
record IdentityFile(Path file) {
  /** Rises when any file of the data directory changes so that an older version cannot read it. */
  static final int FORMAT_VERSION = 2;

  /** Of a directory at the first feature level: builds that know no levels can open it. */
  private static final int FIRST_FORMAT = 1;

  private static final String TITLE = "caxton-data-directory ";
  private static final String CHECKSUM = "checksum ";
  private static final String LEVEL = "feature-level";
  private static final String MARK = "mark";

  /** While the directory goes to another cluster: no server starts without an identity. */
  void setAside() throws IOException {
    if (Files.exists(file)) {
      Files.move(file, aside(), StandardCopyOption.ATOMIC_MOVE);
      sync(file.getParent());
    }
  }

  Optional<Identity> readSetAside() throws IOException {
    return new IdentityFile(aside()).read();
  }

  void forgetSetAside() throws IOException {
    Files.deleteIfExists(aside());
  }

  private Path aside() {
    return file.resolveSibling(file.getFileName() + ".moving");
  }

  Optional<Identity> read() throws IOException {
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    String text = Files.readString(file);
    int version = version(text);
    if (version > FORMAT_VERSION) {
      throw new DataDirectoryException(
          file.getParent()
              + " was written by a newer version of Caxton (format "
              + version
              + "; this build supports up to "
              + FORMAT_VERSION
              + "): start the newer version");
    }
    int end = text.lastIndexOf(CHECKSUM);
    if (version < 0
        || end < 0
        || !text.substring(end + CHECKSUM.length()).strip().equals(checksum(text, end))) {
      throw new DataDirectoryException(
          file
              + " is corrupt, so the node that owns this data is unknown. Restore the file, "
              + "or replace the node as if it had lost its disk");
    }
    return Optional.of(identity(text.substring(0, end)));
  }

  void write(Identity identity) throws IOException {
    String body =
        TITLE
            + (identity.featureLevel() == FeatureLevel.FIRST ? FIRST_FORMAT : FORMAT_VERSION)
            + "\ncluster "
            + identity.clusterId()
            + "\nnode "
            + identity.nodeId()
            + "\nfounder "
            + identity.founder()
            + "\nphase "
            + identity.phase()
            + "\n"
            + (identity.featureLevel() == FeatureLevel.FIRST
                ? ""
                : LEVEL + " " + identity.featureLevel() + "\n")
            + (identity.mark().isEmpty() ? "" : MARK + " " + identity.mark() + "\n");
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    Files.writeString(temporary, body + CHECKSUM + checksum(body, body.length()) + "\n");
    sync(temporary);
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    sync(file.getParent());
  }

  private Identity identity(String body) throws IOException {
    Map<String, String> fields = new HashMap<>();
    for (String line : body.split("\n")) {
      int space = line.indexOf(' ');
      if (space > 0) {
        fields.put(line.substring(0, space), line.substring(space + 1));
      }
    }
    if (!fields.keySet().containsAll(List.of("cluster", "node", "founder", "phase"))) {
      throw new DataDirectoryException(
          file
              + " is missing one of the required lines cluster, node, founder and phase: "
              + "restore the file");
    }
    int level = Integer.parseInt(fields.getOrDefault(LEVEL, Integer.toString(FeatureLevel.FIRST)));
    if (level > FeatureLevel.NEWEST) {
      throw new DataDirectoryException(
          file.getParent()
              + " belongs to a cluster at feature level "
              + level
              + ", but this build supports only up to "
              + FeatureLevel.NEWEST
              + ": start a build as new as the one on the other nodes");
    }
    return new Identity(
        fields.get("cluster"),
        fields.get("node"),
        Boolean.parseBoolean(fields.get("founder")),
        Identity.Phase.valueOf(fields.get("phase")),
        level,
        fields.getOrDefault(MARK, ""));
  }

  private static int version(String text) {
    int end = text.indexOf('\n');
    if (!text.startsWith(TITLE) || end < 0) {
      return -1;
    }
    try {
      return Integer.parseInt(text.substring(TITLE.length(), end));
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  private static String checksum(String text, int end) {
    CRC32C checksum = new CRC32C();
    checksum.update(text.substring(0, end).getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits((int) checksum.getValue());
  }

  private static void sync(Path fileOrDirectory) throws IOException {
    try (FileChannel channel = FileChannel.open(fileOrDirectory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
