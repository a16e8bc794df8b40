package io.caxton.jepsen.node;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * What the JVM remembers of a short life of the program, which halves the processor time of a
 * start: a test run starts hundreds. Made at the first use, where the property caxton.start.caches
 * names a folder for it.
 */
public enum StartCache {
  SERVER("io.caxton.server.Main");

  private static final String FOLDER = System.getProperty("caxton.start.caches", "");
  // Without a cache every later start is slow, so even a busy machine must be able to finish it.
  private static final long SECONDS_MAX = 420;

  private final String main;
  private boolean tried;

  StartCache(String main) {
    this.main = main;
  }

  /**
   * The class path of this process without the folders of the tests and their tools: a cache is
   * only good for jars, and only for the very class path it was made with.
   */
  public static String classPath() {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !entry.matches(".*/(test-classes|jepsen-tests/target/classes)/?"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** More flags for a JVM that has these and {@link #classPath}; none where there is no cache. */
  public synchronized List<String> flags(List<String> jvmFlags) {
    if (FOLDER.isEmpty()) {
      return List.of();
    }
    Path cache = Path.of(FOLDER, name().toLowerCase(Locale.ROOT) + ".aot");
    if (!tried && !isFresh(cache)) {
      make(cache, jvmFlags);
    }
    tried = true;
    return Files.exists(cache)
        ? List.of("-XX:AOTCache=" + cache, "-Xlog:aot*=off,cds*=off")
        : List.of();
  }

  private static boolean isFresh(Path cache) {
    long made = cache.toFile().lastModified();
    return Arrays.stream(classPath().split(File.pathSeparator))
        .allMatch(entry -> new File(entry).lastModified() < made);
  }

  /** Aside, and renamed whole: half a cache would crash the JVMs of later runs. */
  private void make(Path cache, List<String> jvmFlags) {
    Path aside = Path.of(cache + "." + ProcessHandle.current().pid());
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(jvmFlags);
    command.addAll(List.of("-XX:AOTCacheOutput=" + aside, "-cp", classPath(), main, "train"));
    try {
      Files.createDirectories(cache.getParent());
      Files.deleteIfExists(cache);
      Process training =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(Redirect.to(Path.of(cache + ".log").toFile()))
              .start();
      if (!training.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
        training.destroyForcibly();
      } else if (Files.exists(aside)) {
        Files.move(aside, cache, StandardCopyOption.ATOMIC_MOVE);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
