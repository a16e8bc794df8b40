package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.v1.Budget;
import io.caxton.v1.CalendarPeriod;
import io.caxton.v1.Document;
import io.caxton.v1.Label;
import io.caxton.v1.ListBudgetsRequest;
import io.caxton.v1.Question;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pages for approvals, budgets, documents and partition conflicts, in a real browser. */
@Tag("operations")
@Tag("long")
class ConsoleFormsTest extends ConsoleTestBase {
  @Test
  void shouldApplyEveryForm() throws Exception {
    start(1);
    budgets();
    approvals();
    documents();
    conflicts();
    assertThat(browser.faults()).isEmpty();
  }

  private void budgets() {
    go("budgets", "No budgets found.");
    press("main", "Set budget");
    type("key", "tenant/acme");
    type("unit", "tokens");
    type("amount", "500");
    type("period", "CALENDAR_PERIOD_MONTH");
    type("zone", "Europe/Berlin");
    confirm("tenant/acme is limited to 500 tokens");
    press("main", "Edit");
    type("amount", "900");
    confirm("900 tokens");
    assertThat(client.budgets().list(ListBudgetsRequest.getDefaultInstance()).join().getBudgets(0))
        .returns(900L, Budget::getLimit)
        .returns(CalendarPeriod.CALENDAR_PERIOD_MONTH, Budget::getCalendar)
        .returns("Europe/Berlin", Budget::getZone);
    picture("budgets");
    act("Delete", "tenant/acme is deleted");
  }

  private void approvals() {
    post(
        "questions/ask",
        """
        {question_id: 'discount', question: {text: "%s", form: [
          {name: 'percent', type: 'NUMBER'}, {name: 'note', type: 'BOOLEAN'},
          {name: 'reason', may_be_missing: true}]}}
        """
            .formatted(SCRIPT));
    go("approvals", SCRIPT);
    picture("approvals");
    press("main", "Answer");
    type("form:percent", "7.5");
    type("form:note", "false");
    type("note", "once only");
    confirm("discount is answered");
    Question answered = client.questions().get("discount").join();
    assertThat(answered.getValuesList())
        .extracting(Label::getValue)
        .containsExactlyInAnyOrder("7.5", "false");
    assertThat(answered.getNote()).isEqualTo("once only");
    go("approvals?show=all", "Answered by console");
  }

  private void documents() {
    post(
        "documents/write",
        """
        {writes: Array.from({length: 51}, (_, i) =>
          ({key: 'memory/' + (100 + i), value_text: "%s", ttl_millis: 3600000}))}
        """
            .formatted(SCRIPT));
    go("documents", "memory/100");
    picture("documents");
    press("main", "Next page");
    press("main", "memory/150");
    awaitText("dialog pre", SCRIPT);
    press("dialog", "Go back");
    press("main", "Edit");
    type("payload", "two\nlines");
    confirm("memory/150 is saved");
    Document saved = client.documents().get("memory/150").join().orElseThrow();
    assertThat(saved.getValue().toStringUtf8()).isEqualTo("two\nlines");
    assertThat(saved.getExpiresWallMillis()).isPositive();

    press("main", "Edit");
    type("payload", "stale");
    client.documents().put("memory/150", "newer").join();
    confirm("revision");
    press("dialog", "Go back");

    go("documents?prefix=new", "No documents found.");
    press("main", "Create document");
    type("key", "memory/100");
    confirm("revision");
    type("key", "new");
    confirm("new is created");
    act("Delete", "new is deleted");
    assertThat(client.documents().get("new").join()).isEmpty();
  }

  /**
   * Merges a buffered write that has not seen the field's value, and a step that does not fit the
   * journal.
   */
  private void conflicts() {
    long epoch = register("clerk").epoch();
    post("values/declare", "{name: 'stock'}");
    post(
        "values/update", "{updates: [{name: 'stock', changes: [{field: 'owner', set: 'north'}]}]}");
    post(
        "commits/merge-steps",
        """
        {agent_id: 'clerk', steps: [
          {number: 1, updates: [{name: 'stock', changes: [{field: 'owner', set: "%s"}]}]},
          {number: 2, expected_last_seq: 7, events: [{body_text: 'sold one'}]},
        ].map(step => ({position: 1, wall_millis: Date.now(),
          commit: {agent_id: 'clerk', epoch: %d, writer: 'w', ...step}}))}
        """
            .formatted(SCRIPT, epoch));
    go("conflicts", "stock/owner", SCRIPT, "clerk/step");
    picture("conflicts");
    press("main", "Resolve");
    choose("other");
    type("text", "south");
    confirm("stock/owner is resolved");
    go("conflicts?prefix=clerk");
    press("main", "Resolve");
    awaitText("dialog", "sold one");
    choose("2");
    picture("resolve");
    confirm("is resolved");
    go("conflicts?show=all", "Resolved by console: south", "Resolved by console: taken");
  }

  /** Calls the HTTP API with a request written in JavaScript. */
  private void post(String address, String request) {
    browser.eval(
        "import('./api.js').then(api => api.call('%s', %s)).then(() => '')"
            .formatted(address, request));
  }
}
