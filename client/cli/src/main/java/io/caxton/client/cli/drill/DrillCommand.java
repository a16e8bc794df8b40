package io.caxton.client.cli.drill;

import picocli.CommandLine.Command;

@Command(
    name = "drill",
    mixinStandardHelpOptions = true,
    description =
        "Injects a failure into a running cluster, undoes it, and compares the recovery time with"
            + " its objective.",
    subcommands = {
      AgentDrill.class,
      KillDrill.OfNode.class,
      KillDrill.OfLeader.class,
      KillDrill.OfAll.class,
      RestoreDrill.class,
      SplitDrill.class
    },
    footer = {
      "",
      "A drill requires a recent backup and that every node is ready. Without --yes, it only prints"
          + " its plan. Exits with code 1 if a recovery time objective is missed.",
      "",
      "Examples:",
      "  caxton backup create backups && caxton drill leader --yes",
      "  caxton drill restore backups --yes"
    })
public final class DrillCommand {}
