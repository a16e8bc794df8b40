package io.caxton.server.http.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.GetTaskRequest;
import org.junit.jupiter.api.Test;

class WaitLeftTest {
  private static ClaimTasksRequest claim(int waitMillis) {
    return ClaimTasksRequest.newBuilder().setAgentId("a").setWaitMillis(waitMillis).build();
  }

  @Test
  void shouldWaitNoLongerInAllThanItWasAskedTo() {
    assertThat(WaitLeft.of(claim(60_000), 50_000, false)).isEqualTo(claim(10_000));
    assertThat(WaitLeft.of(claim(60_000), 61_000, false)).isEqualTo(claim(1));
  }

  @Test
  void shouldNotWaitWhileALeaseMayRun() {
    assertThat(WaitLeft.of(claim(60_000), 100, true)).isEqualTo(claim(1));
  }

  @Test
  void shouldLeaveACallThatDoesNotWaitAsItIs() {
    GetTaskRequest get = GetTaskRequest.newBuilder().setTaskId("t").build();

    assertThat(WaitLeft.of(claim(0), 100, true)).isEqualTo(claim(0));
    assertThat(WaitLeft.of(get, 100, false)).isEqualTo(get);
  }
}
