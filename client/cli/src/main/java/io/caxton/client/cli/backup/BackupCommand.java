package io.caxton.client.cli.backup;

import picocli.CommandLine.Command;

@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description =
        "Backs up a running cluster to a folder or an S3 bucket, and restores a backup as a new"
            + " cluster.",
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
