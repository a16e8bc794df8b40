package io.caxton.jepsen.attempt;

import static io.caxton.v1.TaskState.TASK_STATE_COMPLETED;
import static io.caxton.v1.TaskState.TASK_STATE_DEAD;
import static io.caxton.v1.TaskState.TASK_STATE_PENDING;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code caxton agent run} as a process supervisor, started through the real launcher. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the test needs Linux for setsid and GNU env")
@Tag("agents")
@Tag("long")
class ProgramSupervisionTest extends AttemptTestBase {
  /** Starts six processes that are hard to stop in different ways, and lists them in a file. */
  private static final String FAMILY =
      """
      child='echo $$ >> '$CAXTON_TASK_ID'; exec sleep 100'
      sh -c "$child" &
      (sh -c "$child" > /dev/null 2>&1 &)
      (setsid sh -c "$child" > /dev/null 2>&1 &)
      trap '' TERM
      (set -m; env -i sh -c "$child" &)
      setsid env -i sh -c "$child" &
      eval "$child"
      """;

  private WorkerProcess shared;

  @BeforeAll
  void startWorker() throws IOException {
    shared =
        worker(
            "sh",
            Map.of("LC_ALL", "POSIX", "out", "two\nlines", "odd.name", "x"),
            "--concurrency=4");
  }

  private String output(String queue, String id, String script) {
    submit(task(queue, id, script, 1));
    return expect(id, TASK_STATE_COMPLETED, 0).getResult().toStringUtf8();
  }

  private String failure(String id, String script) {
    submit(task("sh", id, script, 1));
    return expect(id, TASK_STATE_DEAD, 1, "failed").getFailures(0).getMessage();
  }

  private List<ProcessHandle> processes(String id, int count) {
    List<ProcessHandle> processes =
        soon().until(() -> lines(id), pids -> pids.size() == count).stream()
            .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
            .toList();
    closing(() -> processes.forEach(ProcessHandle::destroyForcibly));
    return processes;
  }

  /** A zombie counts as alive, but has no command. */
  private static boolean runs(ProcessHandle process) {
    return process.info().command().isPresent();
  }

  private static void awaitGone(List<ProcessHandle> processes) {
    soon().untilAsserted(() -> assertThat(processes).noneMatch(ProgramSupervisionTest::runs));
  }

  @Test
  void shouldStopAllProcessesOfACancelledTaskAndNoOthers() {
    submit(task("sh", "family", FAMILY, 1));
    submit(
        task(
            "sh",
            "other",
            "trap 'sleep 0.1 && echo yes > cleaned; exit' TERM; echo $$ > other; sleep 100",
            1));
    List<ProcessHandle> family = processes("family", 6);
    List<ProcessHandle> other = processes("other", 1);

    client.tasks().cancel("family").join();
    awaitGone(family);
    assertThat(other).allMatch(ProgramSupervisionTest::runs);

    client.tasks().cancel("other").join();
    soon().until(() -> lines("cleaned").contains("yes"));
  }

  @Test
  void shouldStopAllProcessesWhenTheWorkerIsKilled() throws Exception {
    WorkerProcess worker = worker("killed", Map.of());
    assertThat(output("killed", "locale", "echo ${LC_ALL-unset}")).isEqualTo("unset\n");
    submit(task("killed", "killed", FAMILY, 1));
    List<ProcessHandle> family = processes("killed", 6);

    worker.signalGroup("KILL");

    awaitGone(family);
  }

  @ParameterizedTest
  @ValueSource(strings = {"INT", "TERM"})
  void shouldFinishItsTaskWhenItsProcessGroupIsSignalled(String signal) throws Exception {
    WorkerProcess worker = worker(signal, Map.of(), "--drain-time=5m");
    submit(
        task(
            signal,
            signal,
            "echo $$ > $CAXTON_TASK_ID; while [ -e $CAXTON_TASK_ID ]; do sleep 0.1; done; printf"
                + " ok",
            1));
    processes(signal, 1);

    worker.signalGroup(signal);
    soon().until(() -> worker.log().contains("Ctrl-C again") || !worker.process().isAlive());
    Files.delete(dir.resolve(signal));

    assertThat(expect(signal, TASK_STATE_COMPLETED, 0).getResult().toStringUtf8()).isEqualTo("ok");
    soon().until(() -> !worker.process().isAlive());
  }

  @Test
  void shouldReleaseTasksThatAServiceManagerOrASecondCtrlCStops() throws Exception {
    WorkerProcess worker =
        worker("twice", Map.of(), "--concurrency=2", "--drain-time=5m", "--kill-after=100ms");
    submit(task("twice", "twice", FAMILY, 1));
    submit(task("twice", "service", "echo $$ > service; exec sleep 100", 1));
    List<ProcessHandle> family = processes("twice", 6);
    List<ProcessHandle> service = processes("service", 1);

    worker.signalGroup("INT");
    worker.awaitLog("Ctrl-C again");
    service.forEach(ProcessHandle::destroy);
    expect("service", TASK_STATE_PENDING, 0);

    soon()
        .until(
            () -> {
              worker.signalGroup("INT");
              return get("twice").getState() == TASK_STATE_PENDING;
            });
    assertThat(family).noneMatch(ProgramSupervisionTest::runs);
    expect("twice", TASK_STATE_PENDING, 0);
    assertThat(worker.process().waitFor()).isEqualTo(130);
  }

  @Test
  void shouldEndTheTaskAlthoughBackgroundProcessesHoldItsPipes() {
    String script =
        """
        sleep 100 & echo $! > child
        setsid sh -c 'echo $$ > daemon; exec sleep 100' &
        until [ -s daemon ]; do sleep 0.1; done; printf ok; sleep 0.1
        """;
    assertThat(output("sh", "background", script)).isEqualTo("ok");
    assertThat(processes("daemon", 1)).hasSize(1).allMatch(ProgramSupervisionTest::runs);
    assertThat(processes("child", 1)).noneMatch(ProgramSupervisionTest::runs);
  }

  @Test
  void shouldKeepOutputThatPassesThroughAFilter() {
    assertThat(output("sh", "filter", "exec > >(sort); echo b; echo a")).isEqualTo("a\nb\n");
  }

  @Test
  void shouldNotRequireTheProgramToReadItsInput() {
    assertThat(output("sh", "unread", "printf ok; exit\n" + "#".repeat(900_000))).isEqualTo("ok");
  }

  @Test
  void shouldPassOnTheUsersEnvironmentAndSignalDispositions() {
    assertThat(output("sh", "env", "env -0").split("\0"))
        .filteredOn(variable -> !variable.matches("(CAXTON_TASK_\\w+|PWD|SHLVL|_)=.*"))
        .containsExactlyInAnyOrder(
            "LC_ALL=POSIX",
            "out=two\nlines",
            "odd.name=x",
            "PATH=/usr/bin:/bin",
            "CAXTON_JAVA=" + System.getProperty("java.home"));
    // Signals from 32 upwards include those that the C library reserves.
    assertThat(output("sh", "signals", "exec grep -E 'Sig(Blk|Ign)' /proc/self/status").lines())
        .hasSize(2)
        .allMatch(mask -> mask.matches(".*[08]0{7}"));
  }

  @Test
  void shouldRecordAsMuchOfStandardErrorAsFits() {
    assertThat(failure("short", "printf 'no such customer\\n\\nNode.js\\n' >&2; exit 3"))
        .isEqualTo("exit code 3: no such customer\n\nNode.js");
    String reason =
        failure("long", "printf '" + "€".repeat(9_000) + "\\xff\\nthe end\\n' >&2; exit 1");
    assertThat(reason).startsWith("exit code 1: €").endsWith("the end");
    assertThat(reason.getBytes(StandardCharsets.UTF_8)).hasSizeBetween(1_020, 1_024);
  }

  @Test
  void shouldFailAResultThatExceedsTheSizeOfACall() {
    assertThat(failure("huge", "head -c 20000000 /dev/zero")).contains("result refused");
  }

  @Test
  void shouldNotTakeItsIdFromTheProcessIdAlone() throws IOException {
    assertThat(shared.log()).containsPattern("agent cli-\\d+-[0-9a-f]{8} waits");
  }
}
