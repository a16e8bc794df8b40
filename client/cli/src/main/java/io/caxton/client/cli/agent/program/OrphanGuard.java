package io.caxton.client.cli.agent.program;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Stops the running programs if the agent's process dies, even by SIGKILL. A small shell process
 * keeps the list of programs. When its pipe from the agent closes, it passes the list to {@link
 * #main}.
 */
public final class OrphanGuard implements AutoCloseable {
  private static final String SCRIPT =
      """
      live=' '
      while read -r change name; do
        case $change$live in
          +*) live="$live$name " ;;
          -*" $name "*) live="${live%% $name *} ${live#* $name }" ;;
        esac
      done
      [ "$live" = ' ' ] || exec "$GUARD_JAVA" $GUARD_ARGUMENTS $live
      """;

  private final ProcessBuilder builder =
      ProgramLauncher.script(SCRIPT).redirectOutput(Redirect.DISCARD);
  private final Set<String> names = new HashSet<>();
  private Process shell;

  public OrphanGuard(Duration killAfter) throws IOException {
    // These are not arguments, so that killing the agent by its name does not kill the guard too.
    Map<String, String> environment = builder.environment();
    environment.put("CLASSPATH", System.getProperty("java.class.path"));
    environment.put("GUARD_JAVA", System.getProperty("java.home") + "/bin/java");
    environment.put("GUARD_ARGUMENTS", "-Xmx64m " + OrphanGuard.class.getName() + " " + killAfter);
    environment
        .keySet()
        .removeAll(Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
    shell = builder.start();
  }

  /**
   * @param name a program's process id, or its marker
   */
  synchronized void add(String name) throws IOException {
    names.add(name);
    try {
      send("+ " + name);
    } catch (IOException shellWasKilled) {
      shell = builder.start();
      for (String each : names) {
        send("+ " + each);
      }
    }
  }

  synchronized void remove(String name) {
    names.remove(name);
    try {
      send("- " + name);
    } catch (IOException shellWasKilled) {
      // The next program starts a new shell.
    }
  }

  private void send(String line) throws IOException {
    shell.getOutputStream().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
    shell.getOutputStream().flush();
  }

  @Override
  public synchronized void close() throws IOException {
    if (shell.isAlive()) {
      shell.getOutputStream().close();
    }
  }

  /** Takes the time between SIGTERM and SIGKILL, followed by process ids and markers. */
  public static void main(String[] args) {
    Set<Long> programs = new HashSet<>();
    Set<String> markers = new HashSet<>();
    for (String name : List.of(args).subList(1, args.length)) {
      if (name.matches("[0-9]+")) {
        programs.add(Long.valueOf(name));
      } else {
        markers.add(name);
      }
    }
    new ProcessTree(programs, markers).stop(Duration.parse(args[0]));
  }
}
