package io.caxton.jepsen.run;

import io.caxton.jepsen.disk.LoopDisk;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** How runs are made, whatever they run. */
final class RunOptions {
  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "60",
      description = "How long to inject faults, in seconds (default: ${DEFAULT-VALUE}).")
  int seconds;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description =
          "The random seed. Reuse a seed to repeat a fault schedule (default: random, shown in the"
              + " output).")
  Optional<Long> seed;

  @Option(
      names = "--nodes",
      paramLabel = "3|5",
      defaultValue = "3",
      description = "The number of nodes (default: ${DEFAULT-VALUE}).")
  int nodes;

  @Option(
      names = "--rate",
      paramLabel = "R",
      defaultValue = "0",
      description =
          "The maximum number of operations per second (default: 0, which uses the workload's own"
              + " rate).")
  double rate;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "The folder for the results (default: target/jepsen/WORKLOAD-NEMESIS-SEED-TIME). With"
              + " several workloads, each gets a subfolder.")
  Optional<Path> out;

  @Option(
      names = "--plain",
      description =
          "Run nodes on loopback addresses with proxies between them, instead of in network"
              + " namespaces. Implied when not running as root.")
  boolean plain;

  @Option(
      names = "--relaxed",
      description = "Use election timeouts of 500 to 1000 ms instead of the default 200 to 400 ms.")
  boolean relaxed;

  @Option(
      names = "--storage-stress",
      description =
          "Flush and compact the on-disk tables constantly. The run counts only if every node did"
              + " both.")
  boolean storageStress;

  @Option(
      names = "--fs",
      paramLabel = "xfs|ext4",
      defaultValue = "xfs",
      description = "The file system of each node's disk (default: ${DEFAULT-VALUE}).")
  LoopDisk.FileSystem fileSystem;
}
