package io.caxton.client.cluster;

import io.caxton.client.node.ClientEnvironment;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The command line of a further JVM with our classes: java, flags and class path as bin/caxton
 * chose them and passed them on in the environment (flags a line each), else those of this JVM.
 */
public final class JavaProgram {
  /** Servers: also in bin/caxton, which passes its own on. */
  private static final String SERVER_FLAGS =
      "-Xms256m -Xmx1g -XX:+UseG1GC -XX:G1HeapRegionSize=4m -XX:+ExitOnOutOfMemoryError"
          + " -Dcaxton.log=INFO";

  /** Small and quickly up: a demo kills and starts them all the time. */
  private static final String AGENT_FLAGS =
      "-Xms16m -Xmx64m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xshare:auto";

  private JavaProgram() {}

  /** bin/caxton server, without the shell. */
  public static List<String> server(List<String> arguments) {
    return command(
        "CAXTON_SERVER_FLAGS", SERVER_FLAGS, serverClassPath(), "io.caxton.server.Main", arguments);
  }

  /** A server of a local cluster, which must not take a client's TLS variables as its settings. */
  static ProcessBuilder localServer(List<String> arguments) {
    ProcessBuilder builder = new ProcessBuilder(server(arguments));
    ClientEnvironment.removeTls(builder.environment());
    return builder;
  }

  public static List<String> agent(Class<?> main, List<String> arguments) {
    // The agents of a demo are not on the servers' class path, which must come first for the JVM's
    // class archive.
    String classPath =
        serverClassPath() + File.pathSeparator + System.getProperty("java.class.path");
    return command("CAXTON_AGENT_FLAGS", AGENT_FLAGS, classPath, main.getName(), arguments);
  }

  private static String serverClassPath() {
    return given("CAXTON_CLASS_PATH").orElse(System.getProperty("java.class.path"));
  }

  private static List<String> command(
      String flagsVariable, String flags, String classPath, String main, List<String> arguments) {

    List<String> command = new ArrayList<>(ownSession());
    command.add(given("CAXTON_JAVA").orElse(System.getProperty("java.home") + "/bin/java"));
    command.addAll(given(flagsVariable).orElse(flags.replace(' ', '\n')).lines().toList());
    command.add("-cp");
    command.add(classPath);
    command.add(main);
    command.addAll(arguments);
    return command;
  }

  /** A system property goes before the variable of its name. */
  private static Optional<String> given(String variable) {
    return Optional.ofNullable(System.getProperty(variable, System.getenv(variable)));
  }

  /**
   * Out of the terminal's reach, where there is setsid: Ctrl-C is for the command, which then ends
   * what it started itself, and the end of a terminal is not the end of a cluster. Keeps the pid.
   */
  private static List<String> ownSession() {
    for (String path : List.of("/usr/bin/setsid", "/bin/setsid")) {
      if (Files.isExecutable(Path.of(path))) {
        return List.of(path);
      }
    }
    return List.of();
  }
}
