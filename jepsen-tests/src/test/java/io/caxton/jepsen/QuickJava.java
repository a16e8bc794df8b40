package io.caxton.jepsen;

import io.caxton.jepsen.node.ServerCommand;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A further JVM with the classes of the tests, which starts from the cache. */
final class QuickJava {
  private QuickJava() {}

  /**
   * @param words more flags, the main class, its arguments
   */
  static List<String> command(String... words) {
    Map<String, String> quick = ServerCommand.quickStart();
    List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
    command.addAll(quick.get("CAXTON_AGENT_FLAGS").lines().toList());
    command.add("-cp");
    command.add(
        quick.get("CAXTON_CLASS_PATH")
            + File.pathSeparator
            + System.getProperty("java.class.path"));
    command.addAll(List.of(words));
    return command;
  }
}
