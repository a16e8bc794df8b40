package io.caxton.client.cli.backup;

import picocli.CommandLine.Command;

@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description =
        "Copies a running cluster to a folder or a bucket, and founds a new one from that.",
    subcommands = {
      BackupCreate.class,
      BackupList.class,
      BackupVerify.class,
      BackupRestore.class,
      BackupPrune.class
    },
    footer = {
      "",
      "Examples:",
      "  caxton backup create backups",
      "  caxton backup create s3://bucket/caxton --every 1h --keep 48",
      "  caxton backup restore backups --dir restored"
    })
public final class BackupCommand {}
