package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.agent.FinalFailure;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.jepsen.node.ReleasedBuild;
import io.caxton.jepsen.node.TestCluster;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pausing, resuming and moving runs, in a real browser. */
@Tag("operations")
@Tag("long")
class ConsoleRepairTest extends ConsoleTestBase {
  private static final Workflow<String, String> ORDER =
      Workflow.of("order", String.class, String.class);
  private static final Workflow<String, String> PAY =
      Workflow.of("pay", String.class, String.class);

  private volatile boolean providerIsUp;

  @AfterEach
  void checkScriptErrors() {
    if (browser != null) {
      assertThat(browser.faults()).isEmpty();
    }
  }

  @Test
  void shouldPauseAndResumeOnlyTheSelectedRuns() throws Exception {
    start(1);
    List<RunHandle<String>> runs =
        IntStream.range(0, 12).mapToObj(i -> ORDER.submit(client, "order-" + i, "")).toList();
    RunHandle<String> other = PAY.submit(client, "other", "");
    go("task?id=order-1");
    act("Pause", "1 task paused");
    awaitText("h1", "order-1 paused");
    go("tasks?queue=order");
    press("main", "Pause all");
    press("dialog", "Show more");
    awaitText("dialog", "order-11");
    confirm("11 tasks paused");
    assertThat(runs).allMatch(RunHandle::isPaused);
    assertThat(other.isPaused()).isFalse();

    go("overview", "12 tasks are paused");
    press("main", "order");
    awaitText("main", "Paused by an operator");
    go("task?id=order-1");
    act("Resume", "1 task resumed");
    go("tasks?state=PAUSED");
    assertThat(browser.eval(element("tbody") + ".rows.length")).isEqualTo("11");
    picture("paused");
    act("Resume all", "11 tasks resumed");
    assertThat(runs).noneMatch(RunHandle::isPaused);
  }

  @Test
  void shouldPreviewWhatRunsAgainAndListRejectedRuns() throws Exception {
    start(1);
    startShop();
    RunHandle<String> order = ORDER.submit(client, "order-17", "fail");
    RunHandle<String> alerted = ORDER.pauseOnFailure().submit(client, "order-18", "alert");
    ORDER.submit(client, "order-19", "invoice").result(Ask.WAIT);
    go("tasks?state=PAUSED", "paused after failure", SCRIPT);
    go("task?id=order-17", "order-17 dead");
    providerIsUp = true;

    press("main", "Resume");
    awaitText("dialog tbody tr:last-child", "charge");
    awaitText("dialog tbody tr:last-child", "runs again");
    picture("resume");
    confirm("1 task resumed");
    assertThat(order.result(Ask.WAIT)).isEqualTo("paid");

    go("task?id=order-18");
    picture("paused-run");
    press("main", "Resume");
    awaitText("dialog tbody", "kept");
    type("retry", "payment");
    confirm("Update preview");
    picture("kept");
    press("dialog", "Update preview");
    awaitText("dialog tbody", "runs again");
    confirm("1 task resumed");
    assertThat(alerted.result(Ask.WAIT)).isEqualTo("paid");

    go("dead");
    press("main", "Redrive all");
    awaitText("dialog", "Will be rejected");
    confirm("0 tasks redriven, 1 rejected");
    awaitText("dialog li", "has ended without it");
    picture("rejected");
  }

  @Test
  void shouldMoveRunsOffAVersionWithoutWorkers() throws Exception {
    start(1);
    Worker old = startVersion("v1");
    for (String id : List.of("one", "two", "three")) {
      ORDER.submit(client, id, "first");
      go("task?id=" + id, "Version\nv1", "Continuations\n1", "Signal “go”");
    }
    press("main", "Move");
    awaitText("dialog", "no other version");
    press("dialog", "Go back");
    startVersion("v2");
    old.close();
    go("overview", "Version v1 has 3 unfinished runs and no workers");
    go("queue?id=order", "takes new runs", "no workers");
    picture("versions");

    go("task?id=one");
    act("Move", "1 task moved to v2");
    go("tasks?version=v2");
    awaitText("tbody tr:only-child", "one");
    go("queue?id=order");
    press(".versions tbody tr:last-child", "Move runs");
    awaitText("dialog", "2 tasks are selected");
    picture("move");
    confirm("2 tasks moved to v2");
    go("task?id=two", "Version\nv2");
    press("main", "Signal");
    type("payload", "\"ran on \"");
    confirm("Sent go");
    assertThat(ORDER.handle(client, "two").result(Ask.WAIT)).isEqualTo("ran on v2");
  }

  @Test
  void shouldShowTheRecordedEndOfARunWhateverTheBrowsersClockSays() throws Exception {
    start(1);
    providerIsUp = true;
    startShop();
    PAY.submit(client, "paid", "").result(Ask.WAIT);
    go("task?id=paid");
    String end = element(".story li:last-child time") + ".title";
    String recorded = browser.eval(end);
    go("tasks");
    browser.eval("const now = Date.now; Date.now = () => now() + 60000; ''");
    go("task?id=paid");
    assertThat(browser.eval(end)).isEqualTo(recorded);
  }

  @Test
  void shouldKeepWorkingBeforeTheFeatureLevelIsRaised() throws Exception {
    TestCluster released = clusters.of(1);
    released.nodes().getFirst().runOn(Optional.of(ReleasedBuild.THIRD));
    start(released);
    home.kill();
    home.runOn(Optional.empty()).start();
    cluster.awaitLeader();
    startShop();
    for (String id : List.of("one", "two")) {
      PAY.submit(client, id, "");
      go("task?id=" + id, id + " dead");
    }
    providerIsUp = true;
    act("Redrive", "Submitted again as");
    go("overview", "feature level 11");
    go("queues", "pay");
    go("queue?id=pay", "Settings");
    go("dead");
    act("Redrive all", "1 task redriven");

    Workflow.of("idle", String.class, String.class).submit(client, "waiting", "");
    for (String page : List.of("task?id=waiting", "tasks?queue=idle")) {
      go(page, "waiting");
      assertThat(browser.eval(element("main") + ".textContent"))
          .doesNotContainIgnoringCase("pause", "resume", "version");
    }
    act("Cancel all", "1 task cancelled");
    go("tasks?since=1h", "not available below feature level 12");
  }

  private void startShop() {
    clusters.closing(
        Worker.builder(client)
            .handle(PAY, (run, input) -> run.effect("charge", String.class, call -> charge()))
            .handle(
                ORDER,
                (run, onFailure) -> {
                  try {
                    return run.call("payment", PAY, "");
                  } catch (FinalFailure failure) {
                    if (onFailure.equals("invoice")) {
                      return "invoiced";
                    }
                    if (onFailure.equals("alert")) {
                      run.effect("alert", String.class, call -> "sent");
                    }
                    throw failure;
                  }
                })
            .start());
  }

  private String charge() {
    if (!providerIsUp) {
      throw new FinalFailure(SCRIPT);
    }
    return "paid";
  }

  private Worker startVersion(String version) {
    return clusters.closing(
        Worker.builder(client)
            .version(version)
            .handle(
                ORDER,
                (run, input) ->
                    input.equals("first")
                        ? run.continueAsNew("second")
                        : run.signal("wait", "go", String.class) + version)
            .start());
  }
}
