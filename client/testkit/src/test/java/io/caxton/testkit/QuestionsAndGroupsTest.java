package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.AgentEpoch;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.Step;
import io.caxton.client.langchain4j.StepMemory;
import io.caxton.client.run.Groups;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.FormField;
import io.caxton.v1.FormType;
import io.caxton.v1.Label;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.Question;
import io.caxton.v1.QuestionState;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QuestionsAndGroupsTest extends RunTestBase {
  private static final NewQuestion ASKED =
      NewQuestion.newBuilder()
          .setText("Go?")
          .setTo("team")
          .addChoices("yes")
          .addChoices("no")
          .build();
  private static final long HOUR = 3_600_000;

  @Test
  void shouldRemindEscalateAndFallBackOnTime() {
    Instant began = caxton.now();
    agent(
        "notices",
        task ->
            called(
                Duration.between(began, caxton.now()).plusMinutes(30).toHours()
                    + " "
                    + task.labels().getFirst().getValue()
                    + " "
                    + task.labels().getLast().getValue()));
    agent(
        "q",
        task ->
            task.recorded()
                .ask(
                    "go",
                    ASKED.toBuilder()
                        .setNoticeQueue("notices")
                        .setRemindEveryMillis(2 * HOUR)
                        .setEscalateAfterMillis(3 * HOUR)
                        .setEscalateTo("lead")
                        .setWithinMillis(5 * HOUR)
                        .setDefaultAnswer("no")
                        .build())
                .getAnswerBytes());
    String id = submit(task("q", ""));
    Question question = openQuestion();

    caxton.advance(Duration.ofHours(6));

    assertThat(result(id)).isEqualTo("no");
    assertThat(calls)
        .containsExactly("0 asked team", "2 reminder team", "3 escalated lead", "4 reminder lead");
    assertThatThrownBy(() -> client.questions().answer(question.getId(), "yes", "late").join())
        .hasMessageContaining("not answered in time");
  }

  @Test
  void shouldAskAnewWhenTheCallIsAnotherOne() {
    agent(
        "q",
        task ->
            task.recorded()
                .ask("go", ASKED.toBuilder().setPermits("pay " + calls.size()).build())
                .getAnswerBytes());
    String id = submit(task("q", ""));
    Question first = openQuestion();
    // An answer that precedes the suspension goes to the pass that asked, whose amount it permits.
    soon().until(() -> client.tasks().get(id).join().getState() == TaskState.TASK_STATE_PENDING);
    called("the amount changes");

    client.questions().answer(first.getId(), "yes", "a").join();

    Question second = openQuestion();
    assertThat(second.getAsked().getPermits()).isEqualTo("pay 1");
    assertThatThrownBy(
            () ->
                client
                    .questions()
                    .answer(
                        AnswerQuestionRequest.newBuilder()
                            .setQuestionId(second.getId())
                            .setAnswer("yes")
                            .setPermitsSha256(first.getPermitsSha256())
                            .build())
                    .join())
        .hasMessageContaining("does not match the call");
    client.tasks().cancel(id).join();
    assertThat(client.questions().get(second.getId()).join().getState())
        .isEqualTo(QuestionState.QUESTION_STATE_WITHDRAWN);
  }

  @Test
  void shouldTakeOnlyAnAnswerThatFitsTheForm() {
    client
        .questions()
        .ask(
            AskQuestionRequest.newBuilder()
                .setQuestionId("x")
                .setQuestion(
                    ASKED.toBuilder()
                        .addForm(
                            FormField.newBuilder().setName("n").setType(FormType.FORM_TYPE_NUMBER)))
                .build())
        .join();
    AnswerQuestionRequest.Builder answer =
        AnswerQuestionRequest.newBuilder()
            .setQuestionId("x")
            .setAnswer("yes")
            .addValues(Label.newBuilder().setKey("n").setValue("many"));

    assertThatThrownBy(() -> client.questions().answer("x", "yse", "").join())
        .hasMessageContaining("\"yes\", \"no\"");
    assertThatThrownBy(() -> client.questions().answer("x", "yes", "").join())
        .hasMessageContaining("values.n is not given");
    assertThatThrownBy(() -> client.questions().answer(answer.build()).join())
        .hasMessageContaining("must be a number");
    answer.getValuesBuilder(0).setValue("2.5");
    client.questions().answer(answer.build()).join();
  }

  @Test
  void shouldBringOutcomesToAMessageHandlerWhileItWaitsWithAnother() {
    closing(
        StatefulAgent.builder(client, StepMemory.CHATS)
            .id("asker")
            .onMessage(
                (none, message, run) -> {
                  run.effect(
                      "note",
                      effect -> called(message.getPerformative() + " " + message.getInReplyTo()));
                  if (message.getInReplyTo().equals("done")) {
                    called(run.ask("go", ASKED).getAnswer());
                  }
                  return new Step();
                })
            .start());
    agent("q", task -> bytes(""));
    result(submit(task("q", "").setId("done").setOutcomeTo("asker")));
    client.tasks().cancel(submit(task("nobody", "").setId("gone").setOutcomeTo("asker"))).join();

    soon().until(() -> calls.contains("PERFORMATIVE_CANCEL gone"));
    // That one may have been fetched ahead; this one comes while the first sleeps in the cluster.
    client.tasks().cancel(submit(task("nobody", "").setId("late").setOutcomeTo("asker"))).join();
    soon().until(() -> calls.contains("PERFORMATIVE_CANCEL late"));
    client.questions().answer(openQuestion().getId(), "yes", "").join();

    soon()
        .untilAsserted(
            () ->
                assertThat(calls)
                    .containsExactly(
                        "PERFORMATIVE_INFORM done",
                        "PERFORMATIVE_CANCEL gone",
                        "PERFORMATIVE_CANCEL late",
                        "yes"));
    assertThatThrownBy(() -> submit(task("q", "").setOutcomeTo("askr")))
        .hasMessageContaining("no agent \"askr\"");
  }

  @Test
  void shouldDecideEachKindOfGroupAndCancelTheRest() {
    NewTask good = task("good", "").build();
    NewTask bad = task("bad", "").build();
    NewTask never = task("never", "").build();
    agent("good", task -> bytes("+"));
    agent(
        "bad",
        task -> {
          throw new FinalFailure("no");
        });
    List<NewGroup> groups =
        List.of(
            Groups.all(List.of(good, good)),
            Groups.all(List.of(bad, never)),
            Groups.any(List.of(never, good)),
            Groups.some(2, List.of(good, never, good)),
            Groups.collect(List.of(bad, good)));
    agent(
        "q",
        task ->
            bytes(
                IntStream.range(0, groups.size())
                    .mapToObj(
                        i ->
                            task.recorded().delegate("g" + i, groups.get(i)).stream()
                                .map(
                                    outcome ->
                                        outcome.getState().name().substring(11, 13)
                                            + outcome.getResult().toStringUtf8())
                                .toList())
                    .toList()
                    .toString()));

    assertThat(result(submit(task("q", ""))))
        .isEqualTo("[[CO+, CO+], [DE, CA], [CA, CO+], [CO+, CA, CO+], [DE, CO+]]");
  }

  @Test
  void shouldLetOneCommitCompleteTwoRivals() {
    client
        .groups()
        .submit("g", Groups.any(Collections.nCopies(3, NewTask.getDefaultInstance())), "")
        .join();
    AgentEpoch agent =
        AgentEpoch.of(
            client
                .agents()
                .register(RegisterAgentRequest.newBuilder().setAgentId("a").build())
                .join());
    CommitRequest.Builder commit = CommitRequest.newBuilder();
    client
        .tasks()
        .of(agent)
        .claim(2, Duration.ZERO)
        .join()
        .getGrantsList()
        .forEach(
            grant ->
                commit
                    .addCompletionsBuilder()
                    .setTaskId(grant.getTaskId())
                    .setFence(grant.getFence()));

    long position =
        client.commits().commit(agent, commit.build()).join().getApplied().getPosition();

    assertThat(ended("g/2"))
        .extracting(Task::getState, Task::getRevision)
        .containsExactly(TaskState.TASK_STATE_CANCELLED, position);
  }
}
