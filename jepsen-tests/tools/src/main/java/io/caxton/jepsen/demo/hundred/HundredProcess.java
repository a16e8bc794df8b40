package io.caxton.jepsen.demo.hundred;

import io.caxton.client.cluster.Children;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.jepsen.demo.process.SpokenLines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** One life of a counting agent: a process whose words are listened to. */
final class HundredProcess implements SpokenLines.Listener {
  private static final String ENDED = "ended";

  private final Process process;
  private final Path log;
  private final BlockingQueue<String> words = new LinkedBlockingQueue<>();

  private HundredProcess(Process process, Path log) {
    this.process = process;
    this.log = log;
  }

  static HundredProcess start(Children children, List<String> command, Path log)
      throws IOException {
    Process process = children.start(new ProcessBuilder(command).redirectErrorStream(true));
    HundredProcess started = new HundredProcess(process, log);
    SpokenLines.listen(process, log, started);
    return started;
  }

  @Override
  public void heard(String line) {
    if (line.startsWith(HundredAgent.AT) || line.startsWith(HundredAgent.DONE)) {
      words.add(line);
    }
  }

  @Override
  public void ended() {
    words.add(ENDED);
  }

  /** Waits for a line that begins so, and gives the rest of it. */
  String await(String beginning, Duration atMost) throws InterruptedException {
    String line = words.poll(atMost.toMillis(), TimeUnit.MILLISECONDS);
    if (line == null || !line.startsWith(beginning)) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "an agent did not print the expected line '"
              + beginning.strip()
              + "'"
              + (line == null ? " in " + atMost.toSeconds() + " s" : "; instead: " + line),
          "Its log is " + log + ". Run the demo with --keep to preserve it.");
    }
    return line.substring(beginning.length());
  }

  /** SIGKILL; returns when it is gone. */
  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }
}
