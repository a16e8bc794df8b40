package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.EffectUnknown;
import io.caxton.client.cli.demo.Shop;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The timeline of a run and its actions, in a real browser. */
@Tag("operations")
@Tag("long")
class ConsoleRunTest extends ConsoleTestBase {
  private static final Workflow<String, String> WORK =
      Workflow.of("work", String.class, String.class);
  private static final String MARKUP = "<img src=x>" + SCRIPT;

  record Page(long id, String text) {}

  @Test
  void shouldShowTracebacksAndKeptResultsAsText() throws Exception {
    start(1);
    FailedRun.record(client, home.addresses().client());
    go("task?id=t", "shop.py, line 7\nKeyError: 'price'", "unusable");
    press("main", "quote");
    awaitText("dialog", "HttpError");
    awaitText("dialog", "429");
    awaitText("dialog pre", "<img src=x>\n\tat quote");
    press("dialog", "Go back");
    press("main", "pay");
    awaitText("dialog", "Kept result");
    awaitText("dialog pre", "receipt-88");
    assertThat(browser.faults()).isEmpty();
  }

  @Test
  void shouldFollowTheDemoThroughACrashAnApprovalAndAFork() throws Exception {
    start(1);
    clusters.closing(new Shop(home.addresses().client())).start();
    go("task?id=refund-emma", "crashed", "2 tries", "tokens (scripted-model)");

    press("main", "Answer");
    awaitText("dialog", "\"cents\": 4900");
    choose("yes");
    type("by", "support");
    awaitRefresh();
    picture("answer");
    confirm("is answered");
    awaitText(row("approve"), "Answered “yes” by support");
    press(row("parcel"), "Signal");
    confirm("Sent parcel-returned to refund-emma");
    awaitText("h1", "completed");
    awaitText(row("notify"), "<b>Emma</b>");
    picture("timeline");

    press(row("notify"), "Fork");
    awaitText("dialog", "cool-off, pay");
    type("from", "pay");
    awaitText("dialog", "1 external call may take effect a second time: pay");
    type("task", "again");
    picture("fork");
    confirm("Forked as again");
    awaitText("h1", "again completed");
    awaitText(".summary", "refund-emma at pay");
    awaitText(row("approve"), "reused");
    awaitText(row("pay"), "done");
    picture("forked");

    browser.eval(element(row("notify") + " a") + ".click()");
    awaitText(".summary", "Parent\nagain");
    assertThat(browser.faults()).isEmpty();
  }

  @Test
  void shouldSettleUnknownOutcomesAndShowMarkupAsText() throws Exception {
    start(1);
    clusters.closing(
        Worker.builder(client)
            .handle(
                WORK,
                (run, input) -> {
                  run.step(
                      "fetch",
                      Page.class,
                      () -> new Page(Long.MAX_VALUE, input + "é".repeat(520_000) + "end"));
                  String receipt =
                      run.effect(
                          "pay",
                          String.class,
                          EffectPolicy.holdFor("finance"),
                          call -> {
                            throw new EffectUnknown(MARKUP, null);
                          });
                  return receipt + run.signal("wait", "go", String.class);
                })
            .start());
    RunHandle<String> handle = WORK.submit(client, "unsure", MARKUP);
    go("task?id=unsure", "may or may not", "Answer");
    awaitText(row("fetch"), MARKUP);
    picture("unknown");

    press("main", "fetch");
    awaitText("dialog pre", "\"id\": 9223372036854775807,\n  \"text\": \"" + MARKUP);
    picture("result");
    press("dialog", "Show all");
    awaitText("dialog pre", "éend");
    assertThat(
            browser.eval("document.querySelectorAll(':is(main, dialog) :is(img, script)').length"))
        .isEqualTo("0");
    press("dialog", "Go back");

    awaitSuspended("unsure");
    press("main", "Settle");
    choose("retry");
    confirm("pay is settled");
    awaitText(row("pay"), "2 unknown outcomes");
    awaitSuspended("unsure");
    press("main", "Settle");
    choose("done");
    type("payload", "paid");
    confirm("Put a JSON string in double quotes");
    type("payload", "\"paid\"");
    confirm("pay is settled");

    press(row("wait"), "Signal");
    type("payload", "\" in full\"");
    type("signal", "not a name");
    confirm("signals[0].name");
    picture("signal");
    type("signal", "go");
    confirm("Sent go");
    assertThat(handle.result(Ask.WAIT)).isEqualTo("paid in full");
    assertThat(browser.faults()).isEmpty();
  }

  @Test
  void shouldPageSearchAndCancelTheLongestRun() throws Exception {
    start(1);
    clusters.closing(
        Worker.builder(client)
            .handle(
                WORK,
                (run, input) -> {
                  IntStream.range(0, 9_999)
                      .mapToObj(i -> run.startStep("step-" + i, String.class, () -> input))
                      .toList()
                      .forEach(step -> step.get());
                  run.sleep("rest", Duration.ofDays(30));
                  return "";
                })
            .start());
    WORK.submit(client, "long", "x".repeat(300));
    awaitSuspended("long");

    go("task?id=long", "Page 1 of 100");
    assertThat(browser.eval("document.querySelectorAll('.timeline tbody tr').length"))
        .isEqualTo("100");
    picture("long");
    press("main", "Latest");
    awaitText(row("rest"), "waiting");
    browser.eval(
        "Object.assign(" + element("#filter-key") + ", {value: 'step-7777'}).form.requestSubmit()");
    awaitText(".timeline tbody tr:only-child", "step-7777");
    go("task?id=long&show=unfinished", "rest");
    act("Cancel", "long is cancelled");
    awaitText(".timeline", "No entries found.");
    press("main", "Fork");
    awaitText("dialog", "980 more");
    press("dialog", "Go back");
    go("run?id=" + new Ask(client).task("long").getRunId(), "Page 1 of 100");
    assertThat(browser.faults()).isEmpty();
  }

  private void awaitSuspended(String id) {
    Awaitility.await()
        .until(
            () -> new Ask(client).task(id),
            task ->
                task.getState() == TaskState.TASK_STATE_PENDING && !task.getWaitsFor().isEmpty());
  }

  private void awaitRefresh() {
    browser.eval(element("h1") + ".id = 'stale'");
    browser.awaitTrue("a refresh", "!" + element("#stale"));
  }

  private static String row(String key) {
    return "tr[data-key='" + key + "']";
  }
}
