package io.caxton.server.config;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A server's options where they leave no question, as in a service's unit. The command line's
 * library is slow to start: the JVM cannot keep its classes in an archive.
 */
public final class PlainFlags {
  /** Names the configuration file, and is no setting. */
  public static final String FILE = "config";

  private PlainFlags() {}

  /** By name; empty if anything is unusual or wrong, which is the library's to explain. */
  public static Optional<Map<String, String>> of(List<String> arguments) {
    Map<String, String> defaults = new HashMap<>(Map.of(FILE, ""));
    Settings.all().forEach(setting -> defaults.put(setting.name(), setting.defaultText()));
    Map<String, String> flags = new LinkedHashMap<>();
    Deque<String> left = new ArrayDeque<>(arguments);
    while (!left.isEmpty()) {
      String[] option = left.removeFirst().split("=", 2);
      String name = option[0].startsWith("--") ? option[0].substring(2) : "";
      String value = "";
      if (option.length == 2) {
        value = option[1];
      } else if (!left.isEmpty() && !left.getFirst().startsWith("-")) {
        value = left.removeFirst();
      } else if ("false".equals(defaults.get(name))) {
        value = "true";
      }
      if (!defaults.containsKey(name) || !isPlain(value) || flags.put(name, value) != null) {
        return Optional.empty();
      }
    }
    return Optional.of(flags);
  }

  private static boolean isPlain(String value) {
    return !value.isEmpty() && !value.startsWith("-") && !value.startsWith("@");
  }
}
