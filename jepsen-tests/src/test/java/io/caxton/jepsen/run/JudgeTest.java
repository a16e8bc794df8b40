package io.caxton.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.checker.Verdict.Answer;
import io.caxton.jepsen.history.Op;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("jepsen")
class JudgeTest {
  private static final Op CALL = Op.invoke(1, "claim", "queue", null);

  @Test
  void shouldNotForgiveACallThatFailedBecauseOfTheCluster() {
    List<Op> history = List.of(CALL, CALL.fail("NOT_LEADER: no answer in 4000 ms"));

    assertThat(calls(history, 0)).isEqualTo(Answer.INVALID);
    assertThat(calls(history, 1)).isEqualTo(Answer.UNKNOWN);
  }

  @Test
  void shouldForgiveRefusalsAndWhatOneNodeAloneWasAsked() {
    List<Op> history =
        List.of(
            CALL,
            CALL.ok(null),
            CALL.fail("REVISION_MISMATCH: it is at revision 4"),
            CALL.fail("n1: UNAVAILABLE"));

    assertThat(calls(history, 0)).isEqualTo(Answer.VALID);
  }

  private static Answer calls(List<Op> history, long starved) {
    return Judge.unnoticed(history, starved).verdict().answer();
  }
}
