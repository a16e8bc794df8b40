package io.caxton.jepsen.bench.run;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a JVM of this machine holds in its heap after a full collection. */
public final class LiveHeap {
  private static final Pattern TOTAL = Pattern.compile("Total +\\d+ +(\\d+)");
  private static final Pattern MAX = Pattern.compile("-XX:MaxHeapSize=(\\d+)");

  private LiveHeap() {}

  public static long bytes(long pid) throws IOException {
    return ask(pid, "GC.class_histogram", TOTAL);
  }

  /** The size to which the heap may grow. */
  public static long bytesMax(long pid) throws IOException {
    return ask(pid, "VM.flags", MAX);
  }

  private static long ask(long pid, String command, Pattern figure) throws IOException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    Process process =
        new ProcessBuilder(jcmd.toString(), Long.toString(pid), command)
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    Matcher total = figure.matcher(said);
    if (!total.find()) {
      throw new IOException("jcmd did not report the heap size of process " + pid + ": " + said);
    }
    return Long.parseLong(total.group(1));
  }
}
