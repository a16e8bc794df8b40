package io.caxton.state.apart;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.state.Invariants;
import io.caxton.state.commit.CommitChecks;
import io.caxton.state.limit.ConversationLimits;
import io.caxton.state.testing.TestConversations;
import io.caxton.state.testing.TestValues;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.Command;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.Conflict;
import io.caxton.v1.Grant;
import io.caxton.v1.Journal;
import io.caxton.v1.KeptCall;
import io.caxton.v1.LateResults;
import io.caxton.v1.NewEvent;
import io.caxton.v1.NewTask;
import io.caxton.v1.ResolveConflictRequest;
import io.caxton.v1.TaskState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Steps that an agent took apart, and that come when its lease is over. */
class LateStepsTest {
  private final TestConversations talk = new TestConversations(ConversationLimits.BUILT_IN);
  private final TestValues values = new TestValues(talk.replica);
  private final Agent bob = talk.replica.register("bob");

  private CommitRequest.Builder step(long number) {
    return CommitRequest.newBuilder()
        .setAgentId("bob")
        .setEpoch(bob.getEpoch())
        .setWriter("w")
        .setNumber(number)
        .addEvents(NewEvent.newBuilder().setBody(ByteString.copyFromUtf8("e")))
        .addAllUpdates(TestValues.update(TestValues.field("counter").setAdd(1)).getUpdatesList());
  }

  private void merge(CommitRequest.Builder... steps) {
    merge(talk.replica.machine.position(), talk.replica.wallMillis, steps);
  }

  private void merge(long position, long wallMillis, CommitRequest.Builder... steps) {
    KeptCall.Builder call = KeptCall.newBuilder();
    for (CommitRequest.Builder step : steps) {
      call.getStepsBuilder()
          .addStepsBuilder()
          .setCommit(step)
          .setPosition(position)
          .setWallMillis(wallMillis)
          .setMalformed(CommitChecks.malformed(step.build()));
    }
    values.merge(call.build());
    Invariants.check(talk.replica.machine);
  }

  private void loseBob() {
    talk.replica.pass(bob.getLeaseMillis() + 1L);
    assertThat(talk.replica.agent("bob").getState()).isEqualTo(AgentState.AGENT_STATE_LOST);
  }

  private void assertCounted(int steps) {
    assertThat(talk.state().journal("", "bob").map(Journal::getLastSeq).orElse(0L))
        .isEqualTo(steps);
    assertThat(values.texts("counter"))
        .isEqualTo(steps == 0 ? List.of() : List.of(Integer.toString(steps)));
  }

  @Test
  void shouldCountEachOnceThoughItsCommitArrivedToo() {
    talk.replica.reply(Command.newBuilder().setCommit(step(1)));
    loseBob();

    merge(step(1).setExpectedLastSeq(0), step(2).setExpectedLastSeq(1));
    merge(step(2).setExpectedLastSeq(1), step(3).setExpectedLastSeq(2));

    assertCounted(3);
    assertThat(values.conflicts()).isEmpty();
  }

  @Test
  void shouldNotCountACommitThatArrivesAfterItsKeptCopy() {
    merge(step(1));

    assertThat(
            talk.replica
                .reply(Command.newBuilder().setCommit(step(1)))
                .getCommit()
                .getApplied()
                .getReplayed())
        .isTrue();

    assertCounted(1);
  }

  @Test
  void shouldEndAMessageOnce() {
    Agent ann = talk.register("ann");
    talk.open(ann, "c");
    talk.send(ann, TestConversations.message("c", "bob", "hello"));
    talk.receive(bob);
    loseBob();

    merge(
        step(1).addAcks(TestConversations.id("c", 1)),
        step(2).addAcks(TestConversations.id("c", 1)));

    assertCounted(1);
    assertThat(talk.state().inbox("")).isEmpty();
    assertThat(values.conflicts()).extracting(Conflict::getDecidedBy).containsExactly("the inbox");
  }

  @Test
  void shouldNotEndAMessageThatOnlyHasTheSameNumber() {
    long before = talk.replica.machine.position();
    Agent ann = talk.register("ann");
    talk.open(ann, "c");
    talk.send(ann, TestConversations.message("c", "bob", "of a later conversation"));

    merge(before, talk.replica.wallMillis, step(1).addAcks(TestConversations.id("c", 1)));

    assertCounted(0);
    assertThat(talk.state().inbox("")).hasSize(1);
  }

  @Test
  void shouldAskAboutAStepThatComesAgainWhenItsWriterIsForgotten() {
    long taken = talk.replica.wallMillis;
    merge(step(1));
    talk.replica.pass(15 * 86_400_000L);

    merge(0, taken, step(1));

    assertCounted(1);
    assertThat(values.conflicts()).singleElement().matches(Conflict::getOpen);
  }

  @Test
  void shouldMergeBehindANewerInstanceOnlyIfTheStateDeclaresIt() {
    talk.replica.register("bob");

    merge(step(1), step(2).setExpectedLastSeq(1), step(3).setExpectedLastSeq(2));

    assertCounted(1);
    List<Conflict> open = values.conflicts();
    assertThat(open).hasSize(2).allMatch(Conflict::getOpen);
    values.resolve(ResolveConflictRequest.newBuilder().setId(open.getFirst().getId()).setSide(1));
    assertCounted(1);
    values.resolve(ResolveConflictRequest.newBuilder().setId(open.getLast().getId()).setSide(2));
    assertCounted(2);
  }

  @ParameterizedTest
  @CsvSource({
    "LATE_RESULTS_REJECT,TASK_STATE_PENDING,0,0",
    "LATE_RESULTS_PARK,TASK_STATE_PENDING,1,0",
    "LATE_RESULTS_ACCEPT_IF_UNASSIGNED,TASK_STATE_COMPLETED,0,1"
  })
  void shouldLeaveALateResultToItsTasksRule(
      LateResults rule, TaskState state, int parked, int counted) {
    talk.replica.submit(NewTask.newBuilder().setId("t").setLateResults(rule));
    Grant grant = talk.replica.grant(bob);
    loseBob();

    merge(
        step(1).addCompletions(Completion.newBuilder().setTaskId("t").setFence(grant.getFence())));

    assertThat(talk.replica.task("t").getState()).isEqualTo(state);
    assertThat(talk.replica.task("t").getParkedCount()).isEqualTo(parked);
    assertCounted(counted);
  }

  @Test
  void shouldNotLetAMalformedStepHoldUpTheNext() {
    merge(step(1).addTasks(NewTask.newBuilder().setId("no spaces")), step(2));

    assertCounted(1);
    assertThat(values.conflicts())
        .singleElement()
        .matches(one -> one.getCause().startsWith("tasks[0].id"));
  }
}
