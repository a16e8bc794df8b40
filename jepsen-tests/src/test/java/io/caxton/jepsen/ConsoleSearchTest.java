package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.agent.FinalFailure;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Finding runs, in a real browser. */
@Tag("operations")
@Tag("long")
class ConsoleSearchTest extends ConsoleTestBase {
  private static final Workflow<String, String> ORDER =
      Workflow.of("order", String.class, String.class);
  private static final Workflow<String, String> PAY =
      Workflow.of("pay", String.class, String.class);

  @Test
  void shouldFindACustomersFailedChildAndChangeOnlyWhatTheFilterSelects() throws Exception {
    start(1);
    failOrders();
    reachTracebackInThreeActions();
    rejectInvalidFilters();
    pageAndCancel();
    assertThat(browser.faults()).isEmpty();
  }

  private void failOrders() {
    clusters.closing(
        Worker.builder(client)
            .handle(ORDER, (run, card) -> run.call("payment", PAY, card))
            .handle(
                PAY,
                (run, card) -> {
                  throw new FinalFailure("card " + card + " declined " + SCRIPT);
                })
            .start());
    for (String customer : List.of("17", "18")) {
      var order = ORDER.label("customer", customer).submit(client, "order-" + customer, customer);
      assertThatThrownBy(() -> order.result(Ask.WAIT)).hasMessageContaining("declined");
    }
    go("tasks?state=DEAD&ended_since=1h", "2 in pay", "2 in order", SCRIPT);
    picture("causes");
  }

  private void reachTracebackInThreeActions() {
    go("overview");
    picture("find");
    browser.eval(
        "Object.assign(%s, {value: 'customer=17'}).form.requestSubmit()"
            .formatted(element("#failed-label")));
    awaitText(".causes", "1 in pay");
    browser.eval(element("tbody a") + ".click()");
    awaitText("main pre", "card 17 declined " + SCRIPT);
    awaitText("main pre", "ConsoleSearchTest.java");
    awaitText(".tree li li:has(> [aria-current])", "dead pay");
    picture("tree");
    press(".tree", "order-17");
    awaitText(".tree [aria-current]", "order-17");
    press(".tree", "List all descendants");
    awaitText("h1", "Tasks");
    awaitText("tbody tr:only-child", "card 17");
    go("tasks?state=ALL&parent=order-18");
    awaitText("tbody tr:only-child", "card 18");
    String child = browser.eval(element("tbody a") + ".innerText");
    go("tasks?state=ALL&root=" + child, "is not a root", "order-18");
  }

  private void rejectInvalidFilters() {
    Map.of(
            "since=1", "is not a time",
            "until=2026-02-30", "is not a time",
            "label=customer", "is not a label",
            "root_label=+", "is not a label",
            "label=a=1&label=b=2", "more than once",
            "lable=a=1", "does not exist",
            "state=BROKEN", "is not a state",
            "waits_for=lunch", "must begin with")
        .forEach(
            (query, error) -> {
              go("tasks?" + query, error, "Root label");
              assertThat(browser.eval(element("main") + ".innerText")).doesNotContain("Purge all");
            });
    go("tasks?state=ALL&until=1970-01-01T00:00Z", "No tasks found");
    go("tasks?state=ALL&until=1h", "No tasks found");
  }

  private void pageAndCancel() {
    Workflow<String, String> idle = Workflow.of("idle", String.class, String.class);
    for (int i = 0; i < 52; i++) {
      idle.label("customer", i == 0 ? "18" : "17").submit(client, "idle-" + i, "");
    }
    go("tasks?order=oldest");
    awaitText("tbody tr", "idle-0");
    go("tasks?since=1h&label=customer=17");
    awaitText("tbody tr", "idle-51");
    press("main", "Next page");
    awaitText("tbody tr:only-child", "idle-1");
    act("Cancel all", "51 tasks cancelled");
    go("tasks");
    awaitText("tbody tr:only-child", "idle-0");
  }
}
