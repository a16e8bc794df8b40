package io.caxton.client.cli.cluster;

import picocli.CommandLine.Command;

@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    description =
        "Runs a local cluster, and inspects, upgrades or changes the membership of any cluster.",
    subcommands = {
      ClusterStart.class,
      ClusterStop.class,
      ClusterStatus.class,
      ClusterKill.class,
      ClusterRestart.class,
      ClusterRoll.class,
      ClusterJoin.class,
      ClusterAdd.class,
      ClusterRemove.class,
      ClusterReplace.class,
      ClusterRecoveries.class,
      ClusterRescue.class,
      ClusterResume.class,
      ClusterRaiseLevel.class,
      ClusterTransfer.class,
      ClusterSnapshot.class,
      ClusterDigest.class,
      ClusterVerify.class,
      ClusterScrub.class,
      ClusterAdvanceClock.class
    },
    footer = {
      "",
      "A local cluster runs on this machine, with one process per node. Each node logs to"
          + " DIR/NODE/server.log, where DIR is the value of --dir.",
      "",
      "Examples:",
      "  caxton cluster start --nodes 3 --dir /tmp/c",
      "  caxton cluster kill leader --dir /tmp/c && caxton cluster status --dir /tmp/c"
    })
public final class ClusterCommand {}
