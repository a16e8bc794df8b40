package io.caxton.jepsen;

import static io.caxton.jepsen.TextAgent.POISON;
import static io.caxton.jepsen.TextAgent.WHOLE;
import static io.caxton.jepsen.TextAgent.dyingOfPoison;
import static io.caxton.jepsen.TextAgent.spoiling;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.ApplyFailure;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ExplainRecoveryResponse;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.ReleaseQuarantineRequest.Action;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Agents that die of an event or of a checkpoint: held back, and released by an operator. */
@Tag("agents")
@Tag("slow")
class AgentQuarantineTest {
  @RegisterExtension static final SharedNode shared = new SharedNode();

  private CaxtonClient client;

  @BeforeEach
  void start() {
    client = shared.client();
  }

  /** A life that ends without a word, like that of a process which is killed. */
  private void live(StateType<String> type, boolean checkpoint, String... words) {
    try (CaxtonClient own = shared.client()) {
      StatefulAgent<String> agent = TextAgent.builder(own, type).keepJournal().start();
      for (String word : words) {
        agent.step(text -> new Step().event(word));
      }
      if (checkpoint) {
        CaxtonException.join(agent.checkpoint());
      }
    }
  }

  private String comesBackAs(StateType<String> type) {
    try (CaxtonClient own = shared.client()) {
      return TextAgent.builder(own, type).keepJournal().start().read(text -> text);
    }
  }

  private ExplainRecoveryResponse explained() {
    return CaxtonException.join(
        client
            .recoveries()
            .explain(TextAgent.ID, List.of("text"), ReadOptions.getDefaultInstance()));
  }

  private void failsThreeTimes(StateType<String> type, long seq) {
    for (int i = 0; i < 3; i++) {
      try (CaxtonClient own = shared.client()) {
        assertThat(
                catchThrowableOfType(
                        ApplyFailure.class,
                        () -> TextAgent.builder(own, type).keepJournal().start())
                    .seq())
            .isEqualTo(seq);
      }
    }
    CaxtonException refusal =
        catchThrowableOfType(
            CaxtonException.class, () -> TextAgent.builder(client, type).keepJournal().start());
    assertThat(refusal.reason()).isEqualTo(ErrorReason.AGENT_QUARANTINED);
    assertThat(refusal.details()).containsEntry("event_seq", Long.toString(seq));
  }

  private void release(Action action) {
    CaxtonException.join(client.recoveries().release(TextAgent.ID, action));
  }

  @Test
  void shouldQuarantineAnAgentThatAnEventKillsAndReleaseIt() {
    // given an event that the next build cannot apply
    live(WHOLE, false, "a", POISON, "b");

    // when it is left out, then it is as if it had never been
    failsThreeTimes(dyingOfPoison(), 2);
    release(Action.ACTION_SKIP);
    assertThat(comesBackAs(dyingOfPoison())).isEqualTo("a b ");

    // when another one is parked, then it is left out, too
    live(WHOLE, false, "c", POISON, "d");
    failsThreeTimes(dyingOfPoison(), 5);
    release(Action.ACTION_PARK);
    assertThat(comesBackAs(dyingOfPoison())).isEqualTo("a b c d ");
    assertThat(explained().getJournal().getParkedSeqsList()).containsExactly(5L);

    // when the code is mended, then a third one is applied
    live(WHOLE, false, POISON);
    failsThreeTimes(dyingOfPoison(), 7);
    release(Action.ACTION_RETRY);
    assertThat(comesBackAs(WHOLE)).isEqualTo("a b c d poison ");
  }

  @Test
  void shouldPassOverACheckpointFromWhichTheAgentDies() {
    live(WHOLE, true, "a", "b");
    live(spoiling(), true, "c");
    live(WHOLE, false, "d");

    failsThreeTimes(dyingOfPoison(), 4);
    release(Action.ACTION_RESTORE_BEFORE);

    assertThat(comesBackAs(dyingOfPoison())).isEqualTo("a b c d ");
    assertThat(explained().getLast().getDataLossTotal()).isEqualTo(1);
  }

  /** Nobody can report the event that ends a process: the recoveries after it find it. */
  @Test
  void shouldFindTheEventThatKillsTheProcess() {
    live(WHOLE, false, "a", "b", POISON, "c");
    int deaths = 0;
    while (deaths < 10 && dies()) {
      deaths++;
    }

    // the first one dies without a trace, then three that tell what they do
    assertThat(deaths).isEqualTo(4);
    release(Action.ACTION_SKIP);
    assertThat(comesBackAs(dyingOfPoison())).isEqualTo("a b c ");
  }

  /** False if it may not even begin. */
  private boolean dies() {
    try (CaxtonClient own = shared.client()) {
      StateType<String> deadly =
          StateType.of(
              "text",
              () -> "",
              (text, event) -> {
                if (event.body().toStringUtf8().equals(POISON)) {
                  own.close();
                  throw new IllegalStateException("dead");
                }
                return text + event.body().toStringUtf8() + " ";
              },
              ByteString::copyFromUtf8,
              ByteString::toStringUtf8);
      TextAgent.builder(own, deadly).keepJournal().start();
      throw new AssertionError("it did not die");
    } catch (RuntimeException failure) {
      // The closed client and the state that cannot be applied: either may be told.
      boolean quarantined =
          failure instanceof CaxtonException refusal
              && refusal.reason() == ErrorReason.AGENT_QUARANTINED;
      if (quarantined) {
        assertThat(((CaxtonException) failure).details()).containsEntry("event_seq", "3");
      }
      return !quarantined;
    }
  }
}
