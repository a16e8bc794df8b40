package io.caxton.client.cli.agent.program;

import io.caxton.client.agent.TaskContext;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds processes that signals for the agent's terminal or process group do not reach. */
final class ProgramLauncher {
  private static final List<String> NEW_SESSION = newSession();

  private ProgramLauncher() {}

  /** Both tools replace themselves with the program, so its process id is also its session id. */
  private static List<String> newSession() {
    return find("setsid")
        .map(List::of)
        .or(
            () ->
                find("perl")
                    .map(
                        perl ->
                            List.of(
                                perl,
                                "-MPOSIX",
                                "-e",
                                "setsid; exec { $ARGV[0] } @ARGV; warn qq($ARGV[0]: $!\\n"
                                    + "); exit 127",
                                "--")))
        .orElse(List.of());
  }

  /** Finds a system tool even if the user's PATH omits the system's directories. */
  private static Optional<String> find(String tool) {
    return Stream.of(("/usr/bin:/bin:" + System.getenv().getOrDefault("PATH", "")).split(":"))
        .map(directory -> Path.of(directory, tool))
        .filter(path -> path.isAbsolute() && Files.isExecutable(path))
        .map(Path::toString)
        .findFirst();
  }

  static boolean createsSessions() {
    return !NEW_SESSION.isEmpty();
  }

  /** The user's program, in the user's environment. */
  static ProcessBuilder program(
      List<String> command, String fleet, TaskContext task, String marker) {
    ProcessBuilder builder = inNewSession(command);
    Map<String, String> environment = builder.environment();
    // bin/caxton sets this property when it overrides LC_ALL for the JVM.
    String locale = System.getProperty("caxton.user.lc_all");
    if ("".equals(locale)) {
      environment.remove("LC_ALL");
    } else if (locale != null) {
      environment.put("LC_ALL", locale.substring(1));
    }
    environment.put("CAXTON_TASK_ID", task.taskId());
    environment.put("CAXTON_TASK_FLEET", fleet);
    environment.put("CAXTON_TASK_QUEUE", task.queue());
    environment.put("CAXTON_TASK_FAIRNESS_KEY", task.fairnessKey());
    environment.put("CAXTON_TASK_ATTEMPT", Integer.toString(task.attempt()));
    environment.put("CAXTON_TASK_FENCE", Long.toString(task.fence()));
    environment.put(ProcessTable.MARKER_VARIABLE, marker);
    if (!task.traceparent().isEmpty()) {
      environment.put("TRACEPARENT", task.traceparent());
      environment.put("TRACESTATE", task.tracestate());
      environment.remove("TRACESTATE", "");
    }
    return builder;
  }

  /** A shell script of the agent's own, which survives the signals that stop the agent. */
  static ProcessBuilder script(String script) {
    ProcessBuilder builder =
        inNewSession(List.of("/bin/sh", "-c", "trap '' HUP INT TERM; " + script));
    builder.environment().merge("PATH", "/usr/bin:/bin", (user, system) -> system + ":" + user);
    return builder.redirectError(Redirect.DISCARD);
  }

  private static ProcessBuilder inNewSession(List<String> command) {
    return new ProcessBuilder(Stream.concat(NEW_SESSION.stream(), command.stream()).toList());
  }
}
