package io.caxton.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.checker.Verdict;
import io.caxton.jepsen.nemesis.Nemeses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("jepsen")
class NodeLogsTest {
  private static final String AT = "2026-11-30T16:21:52.587Z ";

  @TempDir Path nodes;

  @Test
  void shouldTellOfAnErrorThatNoFaultExplains() throws IOException {
    says(AT + "INFO  [main] i.c.s.NodeServer - fine", AT + "ERROR [main] i.c.Engine - oh");

    assertThat(check("kill").anomalies())
        .containsExactly("n1 says: " + AT + "ERROR [main] i.c.Engine - oh");
  }

  @Test
  void shouldTellOfABrokenInvariantWhateverTheFault() throws IOException {
    says(AT + "ERROR [main] i.c.Engine - broken invariant: IOException");

    assertThat(check("disk-error").answer()).isEqualTo(Verdict.Answer.INVALID);
  }

  /** Found by a power loss in the middle of a start: only the cause names the disk. */
  @Test
  void shouldTakeAFailedDiskThatOnlyTheCauseNames() throws IOException {
    says(
        AT + "ERROR [n1-impl-thread1] o.a.r.s.s.RaftStorageDirectory - Failed to acquire lock",
        "java.io.IOException: Input/output error");

    assertThat(check("power-loss").answer()).isEqualTo(Verdict.Answer.VALID);
    assertThat(check("kill").answer()).isEqualTo(Verdict.Answer.INVALID);
  }

  @Test
  void shouldTakeAFailedDiskThatALaterCauseNames() throws IOException {
    says(
        AT + "ERROR [n1@group-StateMachineUpdater] o.a.r.s.i.StateMachineUpdater - caught",
        "org.apache.ratis.server.raftlog.RaftLogIOException: Failed to loadCache",
        "\tat org.apache.ratis.LogSegment.loadCache(LogSegment.java:410)",
        "Caused by: java.nio.file.FileSystemException: /disk/log_398-490: Input/output error");

    assertThat(check("power-loss").answer()).isEqualTo(Verdict.Answer.VALID);
  }

  /** Found by power losses in the middle of a start: nothing names the disk. */
  @Test
  void shouldTakeAFailedDiskInTheMiddleOfAStartButNoOtherRefusal() throws IOException {
    String refusal = AT + "ERROR [main] i.c.s.ServerProcess - not started: cannot be opened: ";
    String exists = "java.nio.file.FileAlreadyExistsException: /d/raft";
    says(refusal + "Not marked!", refusal + exists, refusal.replace("opened", "created") + exists);
    assertThat(check("power-loss").answer()).isEqualTo(Verdict.Answer.VALID);
    assertThat(check("kill").answer()).isEqualTo(Verdict.Answer.INVALID);

    says(refusal + "the log has a gap");
    assertThat(check("power-loss").answer()).isEqualTo(Verdict.Answer.INVALID);
  }

  /** A cause that belongs to another line. */
  @Test
  void shouldNotLookBehindTheTrace() throws IOException {
    says(
        AT + "ERROR [main] i.c.Engine - oh",
        AT + "WARN  [main] o.a.r.util.FileUtils - retries",
        "java.io.IOException: Input/output error");

    assertThat(check("power-loss").answer()).isEqualTo(Verdict.Answer.INVALID);
  }

  @Test
  void shouldNotTakeEveryCauseForAFailedDisk() throws IOException {
    says(AT + "ERROR [main] i.c.Engine - oh", "java.io.IOException: Connection reset");

    assertThat(check("power-loss").answer()).isEqualTo(Verdict.Answer.INVALID);
  }

  /** The leader offers the newer one again. */
  @Test
  void shouldTakeASnapshotThatIsRefusedWhileAnEarlierOneIsInstalled() throws IOException {
    says(
        AT + "ERROR [grpc-0] o.a.r.s.i.SnapshotInstallationHandler - n1: installSnapshot failed",
        "java.lang.IllegalStateException: an earlier snapshot is still being installed",
        AT + "ERROR [grpc-0] o.a.r.s.i.SnapshotInstallationHandler - n1: installSnapshot failed",
        "java.lang.IllegalStateException: the log is not ready for the snapshot that arrived");
    assertThat(check("kill").answer()).isEqualTo(Verdict.Answer.VALID);

    says(
        AT + "ERROR [grpc-0] o.a.r.s.i.SnapshotInstallationHandler - n1: installSnapshot failed",
        "java.lang.IllegalStateException: something else");
    assertThat(check("kill").answer()).isEqualTo(Verdict.Answer.INVALID);
  }

  @Test
  void shouldAcceptALostReplyButNoOtherFailureOfAnApply() throws IOException {
    String error = AT + "ERROR [n2] o.a.r.s.i.StateMachineUpdater - n2: applying txn index=80";
    String cause = "java.util.concurrent.CompletionException: java.lang.IllegalStateException: ";
    says(error, cause + "available = -2 < 0");
    assertThat(check("pause").answer()).isEqualTo(Verdict.Answer.VALID);

    says(error, cause + "something else");
    assertThat(check("pause").answer()).isEqualTo(Verdict.Answer.INVALID);
  }

  @Test
  void shouldTakeWhatAStoppingNodeRefuses() throws IOException {
    says(
        AT + "ERROR [grpc-0] o.a.r.s.RaftServer$Division - n1: Failed appendEntries* n3->n1#2024",
        "org.apache.ratis.protocol.exceptions.ServerNotReadyException: n1 is not in [STARTING,"
            + " RUNNING]: current state is CLOSING");
    assertThat(check("upgrade").answer()).isEqualTo(Verdict.Answer.VALID);
  }

  @Test
  void shouldAcceptThatAnOldReleaseHaltsAtARaisedFeatureLevel() throws IOException {
    String halt = AT + "ERROR [apply] i.c.s.consensus.Halt - FATAL, this node halts";
    says(
        halt,
        "io.caxton.state.limit.NewerLevelException: the cluster is at feature level 10 and this"
            + " build knows 7: start this node with a build as new as the other nodes'");
    assertThat(check("upgrade-1a072859").answer()).isEqualTo(Verdict.Answer.VALID);
    assertThat(check("kill").answer()).isEqualTo(Verdict.Answer.INVALID);

    says(
        halt,
        "io.caxton.state.limit.NewerLevelException: the cluster is at feature level 12, but this"
            + " version of Caxton supports levels up to 11: upgrade this node");
    assertThat(check("upgrade-7c72a15c").answer()).isEqualTo(Verdict.Answer.VALID);
    assertThat(check("upgrade-1a072859").answer()).isEqualTo(Verdict.Answer.INVALID);

    says(halt, "java.lang.IllegalStateException: something else");
    assertThat(check("upgrade-1a072859").answer()).isEqualTo(Verdict.Answer.INVALID);
  }

  @Test
  void shouldAcceptThatAnOldReleaseRejectsASnapshotOfARaisedFeatureLevel() throws IOException {
    String failed = AT + "ERROR [main] o.a.r.util.LifeCycle - n1-RaftServerProxy has failed ";
    says(failed + "(STARTING -> EXCEPTION)", "java.lang.Throwable: TRACE");
    assertThat(check("upgrade-7c72a15c").answer()).isEqualTo(Verdict.Answer.VALID);
    assertThat(check("kill").answer()).isEqualTo(Verdict.Answer.INVALID);

    says(failed + "(RUNNING -> EXCEPTION)", "java.lang.Throwable: TRACE");
    assertThat(check("upgrade-7c72a15c").answer()).isEqualTo(Verdict.Answer.INVALID);
  }

  private Verdict check(String nemesis) {
    return NodeLogs.check(nodes, Nemeses.of(nemesis));
  }

  private void says(String... lines) throws IOException {
    Path folder = Files.createDirectories(nodes.resolve("n1"));
    Files.writeString(folder.resolve("server.log"), String.join("\n", lines) + "\n");
  }
}
