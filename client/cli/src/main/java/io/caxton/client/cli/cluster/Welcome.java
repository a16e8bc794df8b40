package io.caxton.client.cli.cluster;

import io.caxton.client.cluster.ForegroundNode;
import io.caxton.client.cluster.LocalNode;
import io.caxton.client.console.Programs;
import io.caxton.client.node.ClientEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * What 'caxton dev' says when its server is up: where it is, and commands that work as they stand
 * in another terminal.
 *
 * @param dir the server's folder, absolute
 */
record Welcome(LocalNode node, Path dir, Map<String, String> environment) {
  @Override
  public String toString() {
    return text("the data is kept").toString();
  }

  String inTestMode() {
    StringBuilder text = text("in test mode, the data is then deleted");
    line(text, "skip time", caxton() + " cluster advance-clock 30d" + addressOption());
    return text.toString();
  }

  private String addressOption() {
    if (!ClientEnvironment.withoutTls(environment).equals(environment)) {
      // With an address, commands would use TLS, which this server does not offer.
      return " --dir " + shellWord(dir.toString());
    }
    return found() ? "" : " --addresses " + address();
  }

  private StringBuilder text(String afterStop) {
    String caxton = caxton();
    String to = addressOption();
    StringBuilder text = new StringBuilder();
    text.append("Caxton serves at ").append(address());
    if (node.place().clientPort() != ForegroundNode.PORT) {
      text.append(" (not at its default port, ").append(ForegroundNode.PORT).append(")");
    }
    text.append(". Press Ctrl-C to stop it; ").append(afterStop).append(".");
    line(text, "data, log", dir.toString());
    line(text, "console", "http://" + node.place().adminAddress() + "/");
    line(text, "metrics", "http://" + node.place().adminAddress() + "/metrics");
    manual(text);
    text.append("\n\nTry in another terminal:");
    line(text, "a task", caxton + " task submit hello --id first" + to);
    line(text, "an agent", caxton + " agent run" + to + " -- tr a-z A-Z");
    line(text, "its result", caxton + " task get first" + to);
    return text;
  }

  private static void line(StringBuilder text, String name, String value) {
    text.append("\n  %-11s %s".formatted(name, value));
  }

  private void manual(StringBuilder text) {
    String home = environment.get("CAXTON_HOME");
    if (home != null && Files.exists(Path.of(home, "docs"))) {
      line(text, "manual", Path.of(home, "docs").toString());
    }
  }

  private String address() {
    return node.place().clientAddress();
  }

  /** As it can be typed anywhere: by name if the shell finds one. */
  private String caxton() {
    String home = environment.get("CAXTON_HOME");
    if (home == null || Programs.exists("caxton", environment.getOrDefault("PATH", ""))) {
      return "caxton";
    }
    return shellWord(Path.of(home, "bin", "caxton").toString());
  }

  private static String shellWord(String path) {
    return path.matches("[\\w/.+,:@%-]+") ? path : "'" + path.replace("'", "'\\''") + "'";
  }

  /** Whether commands without further options, typed in this folder, go to this server. */
  private boolean found() {
    String told = environment.getOrDefault("CAXTON_ADDRESSES", "").strip();
    if (!told.isEmpty()) {
      return told.equals(address());
    }
    Path here = Path.of(".caxton").toAbsolutePath().normalize();
    return dir.equals(here)
        || (node.place().clientPort() == ForegroundNode.PORT && !Files.exists(here));
  }
}
