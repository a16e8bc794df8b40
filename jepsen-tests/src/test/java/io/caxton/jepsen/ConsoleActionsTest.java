package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.AgentEpoch;
import io.caxton.client.AgentMessages;
import io.caxton.client.CaxtonException;
import io.caxton.client.GrantedTasks;
import io.caxton.client.NewCheckpoint;
import io.caxton.v1.BeginRecoveryRequest;
import io.caxton.v1.Compensation;
import io.caxton.v1.Grant;
import io.caxton.v1.Message;
import io.caxton.v1.NewEvent;
import io.caxton.v1.NewMessage;
import io.caxton.v1.NewSagaStep;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.Performative;
import io.caxton.v1.RecoveryPlan;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.SubmitSagaRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every button of the console, and what the cluster has afterwards. */
@Tag("operations")
@Tag("long")
class ConsoleActionsTest extends ConsoleTestBase {
  private static final Duration LEASE = Duration.ofMinutes(10);

  private Ask ask;
  private GrantedTasks worker;

  @Test
  void shouldDoEveryActionWhileLeadersAreKilled() throws Exception {
    start(3);
    ask = new Ask(client);
    worker = ask.agent("worker", LEASE);

    queues();
    tasks();
    killLeader();
    deadLetters();
    schedules();
    sagas();
    killLeader();
    messages();
    agents();

    assertThat(browser.faults()).isEmpty();
  }

  private void queues() {
    ask.submit("q1", "steered");
    go("queue?id=steered");
    act("Pause", "steered is paused as of position");
    act("Drain", "steered is draining");
    assertThat(ask.queue("steered")).matches(queue -> queue.getPaused() && queue.getDraining());
    act("Resume", "steered is resumed as of position");
    act("Stop draining", "steered accepts tasks again");
    assertThat(ask.queue("steered")).matches(queue -> !queue.getPaused() && !queue.getDraining());
    act("Purge", "1 task deleted from steered");
    assertGone(() -> ask.task("q1"));
  }

  private void tasks() {
    List.of("t1", "t2", "t3").forEach(id -> ask.submit(id, "many"));
    go("task?id=t1");
    act("Cancel", "t1 is cancelled");
    go("tasks?queue=many", "t3");
    act("Cancel all", "2 tasks cancelled");
    assertThat(ask.queue("many").getCancelledTotal()).isEqualTo(3);
    go("tasks?queue=many&state=CANCELLED", "t3");
    act("Purge all", "3 tasks deleted");
    assertGone(() -> ask.task("t3"));
  }

  private void deadLetters() {
    deadLetter("d1", "task?id=");
    act("Redrive", "Submitted again as");
    deadLetter("d2", "dead?queue=");
    act("Redrive", "Submitted again as");
    deadLetter("d3", "dead?queue=");
    act("Redrive all", "1 task redriven");
    assertThat(List.of("d1", "d2", "d3")).allMatch(id -> ask.queue(id).getPendingTasks() == 1);

    deadLetter("d4", "task?id=");
    act("Purge", "d4 is deleted");
    deadLetter("d5", "dead?queue=");
    act("Purge", "d5 is deleted");
    deadLetter("d6", "dead?queue=");
    act("Purge all", "1 task deleted");
    List.of("d4", "d5", "d6").forEach(id -> assertGone(() -> ask.task(id)));
  }

  /** Makes one in a queue of its own name, and opens a page with it. */
  private void deadLetter(String id, String page) {
    ask.submit(id, id);
    failNext(id);
    go(page + id, SCRIPT);
  }

  private Grant next(String queue) {
    return Ask.claim(worker, queue, 1, LEASE, Ask.WAIT).getFirst();
  }

  private void failNext(String queue) {
    CaxtonException.join(worker.fail(next(queue), SCRIPT, true));
  }

  private void schedules() {
    putDaily("timed");
    go("schedule?id=daily");
    act("Pause", "daily is paused");
    act("Resume", "daily is resumed");
    act("Run now", "Submitted daily/");
    assertThat(ask.queue("timed").getPendingTasks()).isPositive();
    act("Delete", "daily is deleted");
    go("schedules", "No schedule");
  }

  private void sagas() {
    CaxtonException.join(
        client
            .sagas()
            .submit(
                SubmitSagaRequest.newBuilder()
                    .setSagaId("trip")
                    .addSteps(
                        NewSagaStep.newBuilder()
                            .setTask(task("", "book"))
                            .setCompensation(Compensation.newBuilder().setQueue("undo")))
                    .addSteps(NewSagaStep.newBuilder().setTask(task("", "book")))
                    .build()));
    Ask.complete(worker, next("book"));
    go("saga?id=trip", "trip/2");
    act("Cancel", "trip is");
    failNext("undo");
    act("Retry compensation", "Step 1: the compensation will be retried");
    Grant again = next("undo");
    CaxtonException.join(worker.fail(again, SCRIPT, true));
    go("task?id=" + again.getTaskId());
    act("Mark as compensated", "is marked as compensated");
    assertThat(ask.queue("undo").getHeldTasks()).isZero();
  }

  private void messages() {
    AgentMessages mail = client.conversations().of(register("talker"));
    CaxtonException.join(
        mail.open(OpenConversationRequest.newBuilder().setConversationId("talk").build()));
    NewMessage note =
        NewMessage.newBuilder()
            .setConversationId("talk")
            .setToAgent("talker")
            .setPerformative(Performative.PERFORMATIVE_INFORM)
            .build();
    CaxtonException.join(mail.send(note));
    putAside(mail, "first failure");
    act("Redeliver", "talk#1 is queued for redelivery");
    putAside(mail, "second failure");
    act("Drop", "talk#1 is dropped");
    go("dead", "No dead-lettered messages found.");
    go("conversation?id=talk");
    act("Close", "talk is closed");
    assertThatThrownBy(() -> CaxtonException.join(mail.send(note)))
        .hasMessageContaining("CONVERSATION_CLOSED");
  }

  private void putAside(AgentMessages mail, String failure) {
    Message message = CaxtonException.join(mail.receive(1, Ask.WAIT)).getFirst();
    CaxtonException.join(mail.nack(List.of(AgentMessages.id(message)), Duration.ZERO, failure, 1));
    go("dead", failure);
  }

  private void agents() {
    RecoveryPlan retried = released("a1", "Retry recovery");
    assertThat(retried.getSkippedSeqsList()).isEmpty();
    assertThat(retried.hasCheckpoint()).isTrue();
    assertThat(released("a2", "Skip the event").getSkippedSeqsList()).containsExactly(2L);
    assertThat(released("a3", "Use an older checkpoint").hasCheckpoint()).isFalse();

    CaxtonException.join(client.agents().deregister(register("gone")));
    go("agent?id=gone");
    act("Delete", "gone is deleted");
    assertGone(() -> ask.agent("gone"));
  }

  /** The plan of an agent that died three times of its second event, and was released so. */
  private RecoveryPlan released(String id, String action) {
    AgentEpoch first = register(id);
    CaxtonException.join(
        client
            .journals()
            .of(first)
            .append(Collections.nCopies(2, NewEvent.getDefaultInstance()), OptionalLong.of(0)));
    CaxtonException.join(
        client
            .checkpoints()
            .of(first)
            .save(new NewCheckpoint(1, "sum", "test", false), new byte[1]));
    BeginRecoveryRequest begin =
        BeginRecoveryRequest.newBuilder()
            .setRegistration(
                RegisterAgentRequest.newBuilder()
                    .setAgentId(id)
                    .setLeaseMillis((int) LEASE.toMillis()))
            .addSchemaIds("sum")
            .build();

    for (int death = 0; death < 3; death++) {
      BeginRecoveryRequest.Builder mortal = begin.toBuilder();
      mortal.getRegistrationBuilder().setLeaseMillis(3_000);
      AgentEpoch dying =
          AgentEpoch.of(CaxtonException.join(client.recoveries().begin(mortal.build())).getAgent());
      CaxtonException.join(client.recoveries().report(dying, 2));
    }

    go("agent?id=" + id);
    act(action, id + " is released from quarantine");
    return CaxtonException.join(client.recoveries().begin(begin)).getPlan();
  }

  private static void assertGone(Runnable get) {
    assertThatThrownBy(get::run).hasMessageContaining("NOT_FOUND");
  }
}
