package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.cluster.FreePorts;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.jepsen.host.Children;
import io.caxton.jepsen.host.Shell;
import io.caxton.jepsen.node.ServerCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the one-machine examples of the operations guides in a shell, changing only their ports. */
@Tag("operations")
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class OperationsGuidesTest {
  private static final String SEPARATOR = "END-OF-BLOCK\n";

  /** Stands in for bin/caxton, which would start a build. */
  private static final String LAUNCHER =
      """
      #!/bin/sh
      main=io.caxton.client.cli.Main
      if [ "$1" = server ]; then main=io.caxton.server.Main; fi
      exec "$CAXTON_JAVA" $CAXTON_AGENT_FLAGS -cp "$CAXTON_CLASS_PATH" $main "$@"
      """;

  private static final String STOP_JOBS_AT_EXIT =
      "trap 'kill -9 $(jobs -p) 2> /dev/null || true; wait' EXIT\n";

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldServeOnlyClientsWithCertificates() throws Exception {
    Needs.openssl();
    if (!Shell.has("curl")) {
      Needs.skip("curl is missing: the guide reads the metrics with it");
    }

    Transcript transcript = run("tls.md");

    assertThat(transcript.of("cluster status")).contains("n1", "n2", "n3");
    assertThat(transcript.of("task await")).contains("HELLO");
    assertThat(transcript.of("curl")).contains("caxton_ready");
    assertThat(transcript.of("task get")).contains("exit code 4");
  }

  @Test
  void shouldRestoreWhatWasSubmittedBeforeTheBackup() throws Exception {
    killAfterTest("backup-example/original");
    killAfterTest("backup-example/restored");

    Transcript transcript = run("backup-and-restore.md");

    assertThat(transcript.of("task list")).contains("before-backup").doesNotContain("after-backup");
  }

  @Test
  void shouldExplainAndCompleteAStuckTask() throws Exception {
    killAfterTest("stuck-example/.caxton");

    Transcript transcript = run("stuck-tasks.md");

    assertThat(transcript.of("task list")).contains("report-1");
    assertThat(transcript.of("task explain")).contains("is paused", "No agent");
    assertThat(transcript.of("task await")).contains("HELLO");
  }

  @Test
  void shouldLetOnlyTheApproverAnswer() throws Exception {
    killAfterTest("access-example/.caxton");
    Transcript transcript = run("access-control.md");
    assertThat(transcript.of("question ask")).contains("is not allowed to call AnswerQuestion");
    assertThat(transcript.of("audit list")).contains("on-call", "invoice-17");
  }

  @Test
  void shouldAuditWhoAnsweredAQuestion() throws Exception {
    killAfterTest("audit-example/.caxton");

    Transcript transcript = run("audit.md");

    assertThat(transcript.of("--action"))
        .containsPattern("finance .* ok +answer=yes asked_by=refund-agent")
        .containsPattern("ops .* PERMISSION_DENIED");
    assertThat(transcript.of("--all-fleets"))
        .contains("CreateToken", "EnableAccess")
        .doesNotContain("caxton_");
  }

  private record Transcript(List<String> blocks, List<String> outputs) {
    /** Returns the output of the first block that contains the command. */
    String of(String command) {
      return IntStream.range(0, blocks.size())
          .filter(i -> blocks.get(i).contains(command))
          .mapToObj(outputs::get)
          .findFirst()
          .orElseThrow();
    }
  }

  private Transcript run(String page) throws IOException, InterruptedException {
    Path folder = clusters.folder();
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("caxton"), LAUNCHER),
        PosixFilePermissions.fromString("rwx------"));
    List<String> blocks = GuideCommands.of(page);
    String script = STOP_JOBS_AT_EXIT + withFreePorts(String.join("echo " + SEPARATOR, blocks));
    Path log = folder.resolve("shell.log");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-ec", script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    Map<String, String> environment = builder.environment();
    environment.clear();
    environment.putAll(ServerCommand.quickStart());
    environment.put("CAXTON_JAVA", System.getProperty("java.home") + "/bin/java");
    environment.put("PATH", folder + ":" + System.getenv("PATH"));

    Process shell = Children.adopt(builder.start());
    clusters.closing(
        () -> {
          shell.descendants().forEach(ProcessHandle::destroyForcibly);
          shell.destroyForcibly();
        });
    int exitCode = shell.waitFor();
    String output = Files.readString(log);
    System.out.println("Output of " + page + ":\n" + output);
    assertThat(exitCode).as(output).isZero();
    return new Transcript(blocks, List.of(output.split(SEPARATOR, -1)));
  }

  /** The guides use ports 7001 to 7203, so replacing the leading 7 moves all of them. */
  private String withFreePorts(String script) {
    int thousands =
        clusters
            .random()
            .ints(100, 12, 32)
            .filter(
                candidate ->
                    IntStream.of(1, 2, 3, 101, 102, 103, 201, 202, 203)
                        .allMatch(offset -> FreePorts.isFree(candidate * 1_000 + offset)))
            .findFirst()
            .orElseThrow();
    return script.replace("127.0.0.1:7", "127.0.0.1:" + thousands);
  }

  /** The nodes of a local cluster outlive a shell that fails halfway. */
  private void killAfterTest(String directory) {
    clusters.closing(
        () -> {
          Optional<LocalCluster> cluster = LocalCluster.open(clusters.folder().resolve(directory));
          if (cluster.isPresent()) {
            cluster.get().killAll();
          }
        });
  }
}
