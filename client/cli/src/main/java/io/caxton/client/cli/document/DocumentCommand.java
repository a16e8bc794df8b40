package io.caxton.client.cli.document;

import picocli.CommandLine.Command;

@Command(
    name = "document",
    mixinStandardHelpOptions = true,
    description = {
      "Manages documents, an ordered key-value store for agent memory and checkpoints.",
      "A key is any text of up to 1,024 bytes, and a value has up to 1 MiB."
    },
    subcommands = {
      DocumentPut.class,
      DocumentGet.class,
      DocumentList.class,
      DocumentDelete.class,
      DocumentBatchCommand.class,
      DocumentPurge.class
    })
public final class DocumentCommand {}
