package io.caxton.client.cli.agent;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Text;
import io.caxton.v1.Checkpoint;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "save-state",
    description = "Exports the state in an agent's checkpoint to a file, exactly as it was saved.",
    footer = {"", "Example:", "  caxton agent save-state worker-1 worker-1.state"})
final class AgentSaveState extends ClientCommand {
  @Parameters(index = "0", paramLabel = "ID", description = "The agent's id.")
  private String id;

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "The file to create. It must not already exist.")
  private Path file;

  @Option(
      names = "--checkpoint",
      paramLabel = "VERSION",
      description = "The checkpoint version to export (default: the newest restorable checkpoint).")
  private long version;

  @Override
  public int run(CaxtonClient client) throws IOException {
    if (Files.exists(file)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          file + " already exists",
          "Choose another file name, or remove the existing file.");
    }
    // Whether the bytes are right shows at their end.
    Path unchecked = file.resolveSibling(file.getFileName() + ".part");
    Checkpoint checkpoint;
    try {
      try (OutputStream out = Files.newOutputStream(unchecked)) {
        checkpoint = join(client.checkpoints().load(id, version, out));
      }
      Files.move(unchecked, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(unchecked);
    }
    print(
        () -> ProtoJson.of(checkpoint),
        () ->
            "checkpoint "
                + checkpoint.getVersion()
                + " saved to "
                + file
                + ", "
                + Text.bytes(checkpoint.getSizeBytes()));
    return ExitCode.OK;
  }
}
