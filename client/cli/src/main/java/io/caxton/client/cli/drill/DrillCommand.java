package io.caxton.client.cli.drill;

import picocli.CommandLine.Command;

@Command(
    name = "drill",
    mixinStandardHelpOptions = true,
    description =
        "Causes a loss on purpose, undoes it, and holds the recovery against its objective.",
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
      "Without --yes it only says what it would do. Exit code 1 if an objective is missed.",
      "",
      "Examples:",
      "  caxton backup create backups && caxton drill leader --yes",
      "  caxton drill restore backups --yes"
    })
public final class DrillCommand {}
