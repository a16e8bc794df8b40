package io.caxton.jepsen.bench.run;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.NodeStatus;
import io.caxton.v1.GetNodeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What one server has used so far.
 *
 * @param term the highest it knows
 * @param elections it took part in as a candidate
 */
public record NodeCost(
    String id, long pid, long cpuMillis, long rssBytes, long elections, long term) {
  private static final int TICK_MILLIS = 10;

  /** All nodes that answer, by id. */
  static List<NodeCost> of(CaxtonClient client, boolean local) {
    return CaxtonException.join(client.cluster().status()).stream()
        .map(NodeStatus::view)
        .flatMap(Optional::stream)
        .map(view -> of(view, local))
        .sorted(Comparator.comparing(NodeCost::id))
        .toList();
  }

  /** The kernel counts more finely than a node reports, but only for processes of this machine. */
  private static NodeCost of(GetNodeResponse view, boolean local) {
    return new NodeCost(
        view.getNodeId(),
        view.getPid(),
        local ? cpuMillis(view.getPid()) : view.getCpuMillis(),
        local ? rssBytes(view.getPid()) : view.getRssBytes(),
        view.getElections(),
        view.getTerm());
  }

  /** Of a process of this machine; 0 once it is gone. */
  public static long cpuMillis(long pid) {
    return cpuMillis(Path.of("/proc/" + pid), "");
  }

  /** The part of {@link #cpuMillis(long)} that a JVM's compilers took. */
  public static long compilerMillis(long pid) {
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
      return threads.mapToLong(thread -> cpuMillis(thread, " CompilerThre")).sum();
    } catch (IOException gone) {
      return 0;
    }
  }

  private static long cpuMillis(Path process, String inName) {
    try {
      String stat = Files.readString(process.resolve("stat"));
      if (!stat.contains(inName)) {
        return 0;
      }
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
      return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * TICK_MILLIS;
    } catch (IOException gone) {
      return 0;
    }
  }

  static long rssBytes(long pid) {
    return statusBytes(pid, "VmRSS:");
  }

  /** The most it ever had. */
  public static long peakRssBytes(long pid) {
    return statusBytes(pid, "VmHWM:");
  }

  private static long statusBytes(long pid, String field) {
    try {
      return Files.readAllLines(Path.of("/proc/" + pid + "/status")).stream()
          .filter(line -> line.startsWith(field))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1_024)
          .findFirst()
          .orElse(0);
    } catch (IOException gone) {
      return 0;
    }
  }
}
