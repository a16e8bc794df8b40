package io.caxton.jepsen.node;

import io.caxton.jepsen.host.Shell;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A build that was released, whose classes lie packed in the source tree; see
 * jepsen-tests/src/released/pack. It runs with the other libraries of today.
 */
public enum ReleasedBuild {
  /** The first one, from before there were feature levels. */
  FIRST("6a4b22d", 1),
  SECOND("1a072859", 7),
  THIRD("7c72a15c", 11);

  private static final String OURS = "io/caxton/";

  private final String commit;
  private final int featureLevel;
  private String classPath;

  ReleasedBuild(String commit, int featureLevel) {
    this.commit = commit;
    this.featureLevel = featureLevel;
  }

  /** The highest feature level that the build supports. */
  public int featureLevel() {
    return featureLevel;
  }

  public String commit() {
    return commit;
  }

  /** Its own classes, then the libraries of this JVM. */
  public synchronized String classPath() {
    if (classPath == null) {
      classPath = classes() + File.pathSeparator + libraries();
    }
    return classPath;
  }

  /** The folder with its own classes: unpacked by the first who asks, in whichever process. */
  public synchronized Path classes() {
    Path classes = home().resolve("target/released").resolve(commit);
    if (!Files.isDirectory(classes)) {
      unpack(archive(), classes);
    }
    return classes;
  }

  Path archive() {
    return home().resolve("jepsen-tests/src/released").resolve(commit).resolve("build.tar.xz");
  }

  static void unpack(Path archive, Path classes) {
    if (!Shell.has("tar") || !Shell.has("xz")) {
      throw new IllegalStateException(
          "a released build is unpacked with tar and xz; install the packages tar and xz-utils");
    }
    try {
      Files.createDirectories(classes.getParent());
      Path aside = Files.createTempDirectory(classes.getParent(), "unpacking");
      Shell.run("tar", "-xJf", archive.toString(), "-C", aside.toString());
      publish(aside, classes);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot unpack " + archive, e);
    }
  }

  /** Whole or not at all; of two processes at once the first wins. */
  private static void publish(Path aside, Path classes) throws IOException {
    try {
      Files.move(aside, classes, StandardCopyOption.ATOMIC_MOVE);
    } catch (FileSystemException e) {
      Shell.run("rm", "-rf", "--", aside.toString());
      if (!Files.isDirectory(classes)) {
        throw e;
      }
    }
  }

  private static String libraries() {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> entry.endsWith(".jar") && Files.exists(Path.of(entry)) && !isOurs(entry))
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static boolean isOurs(String jar) {
    try (JarFile file = new JarFile(jar);
        Stream<String> names = file.stream().map(Object::toString)) {
      return names.anyMatch(name -> name.startsWith(OURS));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + jar, e);
    }
  }

  /** The root of the source tree: bin/caxton and Maven tell it, each in its way. */
  private static Path home() {
    String told = System.getProperty("caxton.home", System.getenv("CAXTON_HOME"));
    if (told == null) {
      throw new IllegalStateException(
          "where is the source tree? Start by bin/caxton, or give -Dcaxton.home=FOLDER");
    }
    return Path.of(told).toAbsolutePath();
  }
}
