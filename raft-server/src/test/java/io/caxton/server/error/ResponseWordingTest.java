package io.caxton.server.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.result.Refusals;
import io.caxton.v1.Conflict;
import io.caxton.v1.ConflictKind;
import io.caxton.v1.Refusal;
import io.caxton.v1.SharedWrite;
import io.caxton.v1.SubmitResult;
import io.caxton.v1.SubmitTasksResponse;
import org.junit.jupiter.api.Test;

class ResponseWordingTest {
  @Test
  void shouldRewordOnlyTheMessageOfAnError() {
    Refusal stored = Refusals.limit("queues", 5);
    Refusal shown =
        stored.toBuilder().setMessage("the limit of 5 queues per fleet has been reached").build();

    assertThat(RefusedException.of(stored).refusal()).isEqualTo(shown);
    assertThat(ResponseWording.of(batch(stored))).isEqualTo(batch(shown));
  }

  @Test
  void shouldNotRewordUserData() {
    Conflict.Builder conflict =
        Conflict.newBuilder().addSides(SharedWrite.newBuilder().setText("go on without the step"));
    Conflict field = conflict.setKind(ConflictKind.CONFLICT_KIND_FIELD).build();
    Conflict step = conflict.setKind(ConflictKind.CONFLICT_KIND_STEP).build();

    assertThat(ResponseWording.of(field)).isEqualTo(field);
    assertThat(ResponseWording.of(step).getSides(0).getText()).isEqualTo("discard the step");
  }

  private static SubmitTasksResponse batch(Refusal second) {
    return SubmitTasksResponse.newBuilder()
        .addResults(SubmitResult.getDefaultInstance())
        .addResults(SubmitResult.newBuilder().setRefusal(second))
        .build();
  }
}
