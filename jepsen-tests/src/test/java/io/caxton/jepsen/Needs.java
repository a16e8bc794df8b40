package io.caxton.jepsen;

import io.caxton.jepsen.host.Shell;
import io.caxton.jepsen.node.NodeShim;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.condition.OS;

/** What some tests cannot do without; a test that is left out says so. */
public final class Needs {
  private Needs() {}

  public static void linux(String feature) {
    if (!OS.LINUX.isCurrentOs()) {
      skip("the test needs Linux for " + feature);
    }
  }

  public static void programs(String... names) {
    for (String name : names) {
      if (!Shell.has(name)) {
        skip(name + " is not installed");
      }
    }
  }

  static void root() {
    linux("mounts and namespaces");
    if (!Shell.isRoot()) {
      skip("the test needs root for mounts and namespaces");
    }
  }

  static void openssl() {
    if (!Files.isExecutable(Path.of("/usr/bin/openssl"))) {
      skip("openssl is missing: it makes certificates");
    }
  }

  public static NodeShim nodeShim(Path folder) {
    linux("a preloaded library");
    Optional<NodeShim> shim = NodeShim.compile(folder);
    if (shim.isEmpty()) {
      skip("gcc is missing or does not work: it moves one process's wall clock");
    }
    return shim.orElseThrow();
  }

  public static void skip(String why) {

    Assumptions.abort(why);
  }
}
