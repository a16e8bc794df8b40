package io.caxton.state.snapshot.run;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * MapDB's serializers have lz4-java unpack its library into the folder for temporary files, where a
 * process that is killed leaves it. Once it is loaded, it needs no name.
 */
final class UnpackedLibrary {
  private static final Pattern MAPPED = Pattern.compile("(?m) (/.*/liblz4-java-[0-9]+\\.so)$");

  private UnpackedLibrary() {}

  /** Only that of this process, and only on Linux. */
  static void delete() {
    try {
      byte[] maps = Files.readAllBytes(Path.of("/proc/self/maps"));
      Matcher mapped = MAPPED.matcher(new String(maps, StandardCharsets.UTF_8));
      if (mapped.find()) {
        Files.delete(Path.of(mapped.group(1)));
      }
    } catch (IOException | InvalidPathException stays) {
      // Then lz4-java deletes it: at the exit, or in a process that starts an hour later.
    }
  }
}
