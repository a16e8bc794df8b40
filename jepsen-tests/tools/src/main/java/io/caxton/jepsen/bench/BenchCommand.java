package io.caxton.jepsen.bench;

import io.caxton.client.cli.AddedCommand;
import io.caxton.jepsen.bench.capacity.CapacityBench;
import io.caxton.jepsen.bench.compare.CompareBench;
import io.caxton.jepsen.bench.compare.HttpBench;
import io.caxton.jepsen.bench.growth.GrowthBench;
import io.caxton.jepsen.bench.journal.JournalBench;
import io.caxton.jepsen.bench.journal.RecoveryBench;
import io.caxton.jepsen.bench.machine.CoreBench;
import io.caxton.jepsen.bench.machine.MachineBench;
import io.caxton.jepsen.bench.outage.FailoverBench;
import io.caxton.jepsen.bench.outage.MergeBench;
import io.caxton.jepsen.bench.outage.RestartBench;
import io.caxton.jepsen.bench.start.AgentsBench;
import io.caxton.jepsen.bench.start.OverloadBench;
import io.caxton.jepsen.bench.start.StartBench;
import io.caxton.jepsen.bench.task.ClaimBench;
import io.caxton.jepsen.bench.task.CycleBench;
import io.caxton.jepsen.bench.task.ReadBench;
import io.caxton.jepsen.bench.task.SubmitBench;
import io.caxton.jepsen.bench.workflow.WorkflowsBench;
import picocli.CommandLine.Command;

@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    description = {
      "Measures the throughput and latency of a cluster.",
      "Most benchmarks use the Java client, and count an operation when its response arrives. By"
          + " default, they start a temporary three-node cluster on this machine."
    },
    subcommands = {
      BenchCommand.TasksCommand.class,
      WorkflowsBench.class,
      HttpBench.class,
      ReadBench.class,
      FailoverBench.class,
      RestartBench.class,
      MergeBench.class,
      StartBench.class,
      OverloadBench.class,
      AgentsBench.class,
      GrowthBench.class,
      CapacityBench.class,
      CompareBench.class,
      RecoveryBench.class,
      JournalBench.class,
      CoreBench.class,
      MachineBench.class
    },
    footer = {
      "",
      "Exits with code 1 if what the cluster stored differs from what it acknowledged.",
      "",
      "Examples:",
      "  caxton bench tasks submit --in-flight 1000",
      "  caxton bench tasks cycle --json | jq .operations_per_second",
      "  caxton bench tasks cycle --rate 500",
      "  caxton bench tasks claim --tasks 1000000",
      "  caxton bench failover --trials 10",
      "  caxton bench recovery --json | jq .restore_million_millis"
    })
public final class BenchCommand implements AddedCommand {
  @Command(
      name = "tasks",
      mixinStandardHelpOptions = true,
      description =
          "Measures task submissions, claims, or complete cycles of submit, claim and complete.",
      subcommands = {SubmitBench.class, CycleBench.class, ClaimBench.class})
  static final class TasksCommand {}
}
