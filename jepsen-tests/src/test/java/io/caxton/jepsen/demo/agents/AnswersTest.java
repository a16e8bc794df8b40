package io.caxton.jepsen.demo.agents;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.v1.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
class AnswersTest {
  private final Answers answers = new Answers(0);

  private void said(String conversation, String replyWith, String inReplyTo) {
    answers.count(
        Message.newBuilder()
            .setConversationId(conversation)
            .setReplyWith(replyWith)
            .setInReplyTo(inReplyTo)
            .build());
  }

  @Test
  void shouldAcceptOneAnswerToEachQuestion() {
    said("a", "q1", "");
    said("b", "q1", "");
    said("a", "", "");
    said("b", "", "q1");
    said("a", "", "q1");

    assertThat(answers.questions()).isEqualTo(2);
    assertThat(answers.faults()).isEmpty();
  }

  @Test
  void shouldNameAQuestionWithoutAnAnswerWithTwoAndAnAnswerToNothing() {
    said("a", "q1", "");
    said("a", "q2", "");
    said("a", "", "q2");
    said("a", "", "q2");
    said("a", "", "q3");

    assertThat(answers.faults())
        .containsExactly(
            "question a q1 was asked 1 times and answered 0 times",
            "question a q2 was asked 1 times and answered 2 times",
            "question a q3 was asked 0 times and answered 1 times");
  }

  @Test
  void shouldSayThatAnswersAreStillOwed() {
    assertThat(new Answers(3).faults()).containsExactly("3 questions have no reply");
  }
}
