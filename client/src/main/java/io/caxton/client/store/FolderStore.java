package io.caxton.client.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** A folder of this machine; it is made with the first file. */
record FolderStore(Path folder) implements ObjectStore {
  @Override
  public void put(String name, byte[] content) throws IOException {
    if (!Files.isDirectory(folder)) {
      // Not its parents: they may be a disk that is not mounted.
      Path parent = folder.toAbsolutePath().getParent().toRealPath();
      Files.createDirectories(folder);
      sync(parent);
    }
    // Not Files.createTempFile: only its owner could read that.
    Path temporary =
        folder.resolve(name + ThreadLocalRandom.current().nextLong(Long.MAX_VALUE) + ".tmp");
    try {
      Files.write(temporary, content);
      sync(temporary);
      Files.move(temporary, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
      sync(folder);
    } catch (IOException e) {
      throw new IOException("cannot write to " + folder + ": " + e.getMessage(), e);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  @Override
  public Optional<byte[]> get(String name) throws IOException {
    try {
      return Optional.of(Files.readAllBytes(folder.resolve(name)));
    } catch (NoSuchFileException missing) {
      return Optional.empty();
    }
  }

  @Override
  public SortedMap<String, ObjectStore.Entry> list() throws IOException {
    SortedMap<String, ObjectStore.Entry> all = new TreeMap<>();
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.list(folder)) {
        files
            .map(Path::toFile)
            .forEach(
                file ->
                    all.put(
                        file.getName(),
                        new ObjectStore.Entry(
                            file.length(), Instant.ofEpochMilli(file.lastModified()))));
      }
    }
    return all;
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(folder.resolve(name));
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
