package io.caxton.jepsen.bench.run;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.ClientBuilder;
import io.caxton.client.cluster.TemporaryCluster;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import picocli.CommandLine.Option;

/** What every benchmark can be told. */
public final class BenchOptions {
  private static final int IN_FLIGHT_MAX = 60_000;

  @Option(
      names = "--addresses",
      paramLabel = "HOST:PORT",
      split = ",",
      description =
          "Measure the running cluster at these client addresses, and leave the benchmark's data in"
              + " it. Only the submit, cycle, read and overload benchmarks accept this option"
              + " (default: start a temporary cluster).")
  public List<String> addresses = List.of();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "The number of nodes in the temporary cluster, 1 to 9 (default: ${DEFAULT-VALUE}).")
  public int nodes;

  @Option(
      names = "--set",
      paramLabel = "SETTING=VALUE",
      description =
          "Apply a server setting to the temporary cluster. Repeat the option for several"
              + " settings.")
  Map<String, String> settings = Map.of();

  @Option(
      names = "--payload-bytes",
      paramLabel = "N",
      defaultValue = "256",
      description =
          "The size in bytes of each task payload, message or effect result. The journal and"
              + " recovery benchmarks use --event-bytes instead (default: ${DEFAULT-VALUE}).")
  public int payloadBytes;

  @Option(
      names = "--no-gather",
      description = "Send one request per client call instead of batching concurrent calls.")
  public boolean noGather;

  @Option(
      names = "--keep",
      description = "Keep the temporary cluster's data and logs, and print their location.")
  boolean keep;

  @Option(names = "--json", description = "Print one JSON object, for scripts.")
  boolean json;

  void check() {
    Range.check("--nodes", nodes, 1, 9);
    Range.check("--payload-bytes", payloadBytes, 0, 1 << 20);
    if (!addresses.isEmpty() && !settings.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--set applies only to a temporary cluster. Omit either --set or --addresses.",
          "");
    }
  }

  public void checkOwnCluster() {
    check();
    if (!addresses.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE, "this benchmark must start its own cluster", "Omit --addresses.");
    }
  }

  /** Owns the files and processes of another system. Its Caxton node is never started. */
  public TemporaryCluster placeForRival() throws IOException {
    TemporaryCluster place = new TemporaryCluster("bench", 1, keep, List.of());
    if (keep) {
      System.err.println("The servers' folder is " + place.dir());
    }
    return place;
  }

  public static void inFlight(int inFlight) {
    Range.check("--in-flight", inFlight, 1, IN_FLIGHT_MAX);
  }

  List<String> serverOptions() {
    return settings.entrySet().stream().map(s -> "--" + s.getKey() + "=" + s.getValue()).toList();
  }

  ClientBuilder client(List<String> hostPorts) {
    return CaxtonClient.builder()
        .environment(addresses.isEmpty() ? Map.of() : System.getenv())
        .addresses(hostPorts)
        .clientName("caxton bench")
        .callTimeout(Duration.ofSeconds(60))
        .gather(!noGather);
  }

  /** The same bytes for each run. They do not compress. */
  public ByteString payload(long seed) {
    byte[] bytes = new byte[payloadBytes];
    new Random(seed).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }
}
