package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.client.store.ObjectStore;
import io.caxton.server.EmbeddedNode;
import io.caxton.v1.NewEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups and the large objects that they refer to. */
@Tag("backup")
@Tag("slow")
class BackupObjectsTest {
  @TempDir Path folder;
  private EmbeddedNode node;
  private Path objects;
  private String at;
  private String store;
  private String backups;

  @BeforeEach
  void submitALargePayload() throws IOException {
    node = EmbeddedNode.start(Files.createDirectory(folder.resolve("node")), Instant.now());
    objects = folder.resolve("objects");
    at = "--addresses=" + node.address();
    store = "--store=" + objects;
    backups = folder.resolve("backups").toString();
    Cli.run("task", "submit", "x".repeat(70_000), "--id=large", store, at).succeeded();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private List<Path> stored() throws IOException {
    try (Stream<Path> files = Files.list(objects)) {
      return files.filter(file -> !file.endsWith("cluster")).toList();
    }
  }

  /** Runs both steps of pruning, each after the grace period. */
  private String prune(String option) throws IOException {
    String output = "";
    for (int step = 0; step < 2; step++) {
      for (Path file : stored()) {
        Files.setLastModifiedTime(file, FileTime.fromMillis(1));
      }
      output =
          Cli.run("store", "prune", "--yes", "--adopt", option, store, at).succeeded().output();
    }
    return output;
  }

  @Test
  void shouldKeepAnObjectAsLongAsABackupRefersToIt() throws IOException {
    Cli.run("backup", "create", backups, at).succeeded();
    Cli.run("task", "cancel", "large", at).succeeded();
    Cli.run("task", "bulk", "purge", "--queue=default", "--yes", at).succeeded();

    assertThat(prune("--json")).contains("--backups", "\"withheld\":1");
    assertThat(prune("--backups=" + backups)).contains("1 kept for backups");
    assertThat(Cli.run("store", "prune", "--backups=" + backups + "-typo", store, at).exitCode())
        .isEqualTo(3);
    assertThat(Cli.run("backup", "verify", backups).output())
        .contains("not checked without --store");
    Cli.run("backup", "verify", backups, store).succeeded();

    Cli.run("backup", "create", backups, "--keep=1", at).succeeded();
    prune("--backups=" + backups);
    assertThat(stored()).isEmpty();
  }

  @Test
  void shouldNameObjectsThatAreMissingOrCorrupt() throws IOException {
    try (CaxtonClient client =
        CaxtonClient.builder()
            .addresses(List.of(node.address()))
            .store(ObjectStore.folder(objects), 256)
            .build()) {
      AgentEpoch agent = AgentEpoch.of(new Ask(client).register("a", Duration.ofMinutes(10)));
      NewEvent event =
          NewEvent.newBuilder()
              .setBody(client.references().save(ByteString.copyFromUtf8("event"), "text/plain"))
              .build();
      client.journals().of(agent).append(List.of(event), OptionalLong.empty()).join();
    }
    Cli.run("backup", "create", backups, store, at).succeeded();
    List<Path> both = stored();
    Files.delete(both.get(0));
    Files.writeString(both.get(1), "corrupt");

    String target = "--data-dir=" + folder.resolve("restored");
    for (Cli.Result result :
        List.of(
            Cli.run("backup", "verify", backups), Cli.run("backup", "restore", backups, target))) {
      assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
      assertThat(result.output())
          .contains(both.stream().map(file -> file.getFileName().toString()).toList());
    }
    assertThat(Cli.run("backup", "create", backups, "--keep=1", store, at).output())
        .contains("no older backup is removed");
    Cli.run("backup", "restore", backups, "1", target, "--skip-objects").succeeded();
  }
}
