package io.caxton.jepsen;

import static io.caxton.client.CaxtonException.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.Fleet;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.FleetRole;
import io.caxton.v1.NewQuestion;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Users with one role in one fleet, at a console behind nginx. */
@Tag("operations")
@Tag("long")
class ConsoleSignInTest extends ConsoleTestBase {
  @Test
  void shouldSignInApproveAuditAndSignOut() throws Exception {
    String admin = startBehindNginx(1);
    Fleet billing = client.fleet("billing");
    join(billing.tasks().submit(task("invoice", "work").build()));
    NewQuestion.Builder question =
        NewQuestion.newBuilder().setText("Refund?").addChoices("yes").addApprovers("finance");
    join(
        billing
            .questions()
            .ask(
                AskQuestionRequest.newBuilder()
                    .setQuestionId("refund")
                    .setQuestion(question)
                    .build()));

    signIn("mistyped", "revoked");
    picture("sign-in");
    signIn(
        tokenFor("auditor", "billing", FleetRole.FLEET_ROLE_VIEWER),
        "Question for finance: Refund?");
    awaitText("#identity", "auditor");
    for (String page :
        List.of(
            "queues",
            "tasks",
            "agents",
            "conversations",
            "schedules",
            "sagas",
            "dead",
            "recoveries",
            "budgets",
            "documents",
            "conflicts")) {
      go(page + "?fleet=billing");
    }
    go("task?fleet=billing&id=invoice", SCRIPT);
    go("approvals?fleet=billing", "Details");
    browser.open(origin + "/#/queues?fleet=other");
    awaitText("main .refusal", "auditor");
    press("#identity", "Sign out");

    String finance = tokenFor("finance", "billing", FleetRole.FLEET_ROLE_APPROVER);
    signIn(finance, "Refund?");
    act("yes", "refund is answered");
    go("approvals?fleet=billing&show=all", "Answered “yes” by finance");
    join(client.access().revokeToken(finance));

    signIn(admin, "operator, admin");
    go("audit?fleet=billing&identity=finance", "AnswerQuestion", "refund");
    go("audit", "RevokeToken", "EnableAccess");
    picture("audit");
    checkUnbufferedEvents(billing);
    assertThat(browser.faults()).isEmpty();
    assertThat(clusters.folder().resolve("nginx/access.log"))
        .content()
        .doesNotContain(admin, finance);
  }

  @Test
  void shouldOfferOnlyTheFleetsAndActionsOfEachRole() throws Exception {
    startBehindNginx(1);
    for (String fleet : List.of("billing", "support")) {
      join(client.fleet(fleet).tasks().submit(task("invoice", "work").build()));
    }
    signIn(tokenFor("owner", "*", FleetRole.FLEET_ROLE_ADMIN), "billing. Other fleets: support.");
    picture("fleets");
    assertThat(visibleButtons("task?fleet=billing&id=invoice")).isEqualTo("Pause,Cancel");
    press("#identity", "Sign out");

    signIn(tokenFor("worker", "billing", FleetRole.FLEET_ROLE_WORKER), "Needs attention");
    assertThat(visibleButtons("task?fleet=billing&id=invoice")).isEqualTo("Cancel");
    assertThat(visibleButtons("documents?fleet=billing")).isEqualTo("Create document");
    press("#identity", "Sign out");

    String viewer = tokenFor("auditor", "billing", FleetRole.FLEET_ROLE_VIEWER);
    signIn(viewer, "Needs attention");
    for (String page : List.of("task", "queues", "dead", "budgets", "documents", "tasks")) {
      assertThat(visibleButtons(page + "?fleet=billing&id=invoice")).as(page).isEmpty();
    }
    picture("viewer");
    var auditor = clusters.closing(cluster.client(builder -> builder.token(viewer)));
    assertThat(join(auditor.access().caller()).getFleetsList()).containsExactly("billing");
    assertThat(browser.faults()).isEmpty();
  }

  private String visibleButtons(String page) {
    go(page);
    return browser.eval(
        "[...document.querySelectorAll('main [type=button]')]"
            + ".filter(b => b.checkVisibility()).map(b => b.innerText).join()");
  }

  private void checkUnbufferedEvents(Fleet billing) {
    browser.eval(
        """
        window.events = '';
        fetch('v1/watch', {
          method: 'POST',
          headers: {Authorization: 'Bearer ' + sessionStorage['caxton-token']},
          body: '{"fleet": "billing"}',
        }).then(async response => {
          for await (const part of response.body) events += new TextDecoder().decode(part);
        });
        ''
        """);
    browser.awaitTrue("the first event", "events.includes('data:')");
    assertThat(browser.eval("events")).as("less than nginx's buffer").hasSizeLessThan(2_048);
    join(billing.tasks().submit(task("streamed", "work").build()));
    browser.awaitTrue("the change", "events.includes('streamed')");
  }
}
