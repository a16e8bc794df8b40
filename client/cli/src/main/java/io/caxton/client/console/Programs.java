package io.caxton.client.console;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** What a shell would find. */
public final class Programs {
  private Programs() {}

  /**
   * @param name as it is typed: a path, or a word to look for
   * @param folders those to look in, as PATH has them
   */
  public static boolean exists(String name, String folders) {
    return name.contains(File.separator)
        ? isProgram(Path.of(name))
        : Arrays.stream(folders.split(File.pathSeparator))
            .anyMatch(folder -> isProgram(Path.of(folder, name)));
  }

  private static boolean isProgram(Path path) {
    return Files.isRegularFile(path) && Files.isExecutable(path);
  }
}
