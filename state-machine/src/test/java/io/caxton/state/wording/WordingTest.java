package io.caxton.state.wording;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.result.Refusals;
import org.junit.jupiter.api.Test;

class WordingTest {
  @Test
  void shouldReachEveryPhraseAndKeepItsValues() {
    for (Phrase phrase : Wording.PHRASES) {
      StringBuilder stored = new StringBuilder(phrase.stored().getFirst());
      for (int i = 1; i < phrase.stored().size(); i++) {
        stored.append("{" + i + "}").append(phrase.stored().get(i));
        assertThat(phrase.shown()).contains("{" + i + "}");
      }
      assertThat(Wording.of(stored.toString())).isEqualTo(phrase.shown());
    }
  }

  /** A follower rewords an error again when it forwards the leader's response over HTTP. */
  @Test
  void shouldLeaveRewordedTextUnchanged() {
    Wording.PHRASES.forEach(
        phrase -> assertThat(Wording.of(phrase.shown())).isEqualTo(phrase.shown()));
  }

  @Test
  void shouldCopyValuesLiterally() {
    assertThat(Wording.of("step 1 (s) is dead, failed: $1 {2} \\\n"))
        .isEqualTo("step 1 (s) failed permanently: $1 {2} \\\n");
  }

  @Test
  void shouldTellALimitFromAnInvalidFieldOfTheSameName() {
    String invalid = "queues is 99 items long; it must have at most 16 items";

    assertThat(Wording.of(invalid)).isEqualTo(invalid);
    assertThat(Wording.of(Refusals.limit("queues", 5).getMessage()))
        .isEqualTo("the limit of 5 queues per fleet has been reached");
  }
}
