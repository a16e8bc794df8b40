package io.caxton.jepsen.node;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command line of a server: this JVM's own java, and its class path or another build's. */
public final class ServerCommand {
  /** Small and quickly up: several share one machine with the test. */
  public static final List<String> FLAGS =
      List.of(
          "-Xms64m",
          "-Xmx320m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseTransparentHugePages",
          "-XX:+IgnoreUnrecognizedVMOptions",
          "-XX:+ExitOnOutOfMemoryError",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Dcaxton.log=INFO");

  private ServerCommand() {}

  /**
   * Flags and class path with which any program of ours starts soon, under the names that {@code
   * JavaProgram} reads.
   */
  public static Map<String, String> quickStart() {
    List<String> flags = new ArrayList<>(FLAGS);
    flags.addAll(StartCache.SERVER.flags(FLAGS));
    String server = String.join("\n", flags);
    // What starts are remembered for comes first.
    String classPath =
        Stream.of(StartCache.classPath(), classPath())
            .flatMap(path -> Arrays.stream(path.split(File.pathSeparator)))
            .distinct()
            .collect(Collectors.joining(File.pathSeparator));
    return Map.of(
        "CAXTON_SERVER_FLAGS",
        server,
        "CAXTON_AGENT_FLAGS",
        server.replace("\n-Dcaxton.log=INFO", ""),
        "CAXTON_CLASS_PATH",
        classPath);
  }

  static List<String> of(
      List<String> prefix,
      List<String> moreFlags,
      Optional<ReleasedBuild> build,
      String verb,
      Map<String, String> settings) {
    List<String> command = new ArrayList<>(prefix);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(FLAGS);
    command.addAll(moreFlags);
    boolean plain = build.isEmpty() && moreFlags.isEmpty();
    if (plain) {
      command.addAll(StartCache.SERVER.flags(FLAGS));
    }
    command.add("-cp");
    command.add(
        plain
            ? StartCache.classPath()
            : build.map(ReleasedBuild::classPath).orElseGet(ServerCommand::classPath));
    command.add("io.caxton.server.Main");
    command.add(verb);
    settings.forEach((name, value) -> command.add("--" + name + "=" + value));
    return command;
  }

  /** Without the tests' own classes, whose logging set-up is not the servers'. */
  private static String classPath() {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !entry.endsWith("test-classes") && !entry.endsWith("test-classes/"))
        .collect(Collectors.joining(File.pathSeparator));
  }
}
