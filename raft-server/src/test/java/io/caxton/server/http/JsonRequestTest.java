package io.caxton.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.caxton.server.error.RefusedException;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.TaskState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonRequestTest {
  private static <B extends Message.Builder> B read(String json, B into) {
    JsonRequest.read(json, into);
    return into;
  }

  @Test
  void shouldReadWhatProtobufWrites() throws InvalidProtocolBufferException {
    // given
    SubmitTasksRequest request =
        read(
                """
                {"call": {"sessionId": "18446744073709551615", "sequence": 3},
                 "tasks": [{"id": "é", "payload": "_-8=", "priority": 4, "needs_provider": true,
                            "late_results": "LATE_RESULTS_PARK", "labels": null}]}
                """,
                SubmitTasksRequest.newBuilder())
            .build();

    // then
    assertThat(request.getCall().getSessionId()).isEqualTo(-1);
    assertThat(request.getTasks(0).getPayload().toByteArray()).containsExactly(0xff, 0xef);
    assertThat(read(JsonFormat.printer().print(request), SubmitTasksRequest.newBuilder()).build())
        .isEqualTo(request);
  }

  @Test
  void shouldTakeTextAndShortNames() {
    assertThat(
            read("{\"tasks\": [{\"payload_text\": \"hello\"}]}", SubmitTasksRequest.newBuilder())
                .getTasks(0)
                .getPayload()
                .toStringUtf8())
        .isEqualTo("hello");
    assertThat(
            read(
                    "{\"filter\": {\"states\": [\"dead\", \"PENDING\", 2]}}",
                    ListTasksRequest.newBuilder())
                .getFilter()
                .getStatesList())
        .containsExactly(
            TaskState.TASK_STATE_DEAD, TaskState.TASK_STATE_PENDING, TaskState.TASK_STATE_RUNNING);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      textBlock =
          """
          [1]                                  | body              | object
          {"tasks": [}                         | body              | JSON
          {"tasks": []} x                      | body              | JSON
          {tasks: []}                          | body              | JSON
          {"task": []}                         | task              | call, fleet, tasks
          {"tasks": {}}                        | tasks             | list
          {"tasks": [1]}                       | tasks[0]          | object
          {"tasks": [{}, {"priorty": 1}]}      | tasks[1].priorty  | priority
          {"tasks": [{"priority": -1}]}        | tasks[0].priority | 4294967295
          {"tasks": [{"priority": 1.5}]}       | tasks[0].priority | whole
          {"tasks": [{"priority": 1e999999}]}  | tasks[0].priority | number
          {"tasks": [{"priority": true}]}      | tasks[0].priority | number
          {"tasks": [{"id": 7}]}               | tasks[0].id       | JSON string
          {"tasks": [{"payload": "hello!"}]}   | tasks[0].payload  | payload_text
          {"tasks": [{"payload": "hi"}]}       | tasks[0].payload  | payload_text
          {"tasks": [{"payload_text": "caxton-encrypted::x"}]} | tasks[0].payload_text | reserved
          {"tasks": [{"late_results": "no"}]}  | tasks[0].late_results | PARK
          """)
  void shouldSayWhereAMistakeIs(String json, String field, String hint) {
    assertThatThrownBy(() -> read(json, SubmitTasksRequest.newBuilder()))
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.refusal().getField()).isEqualTo(field))
        .hasMessageContaining(hint);
  }

  @Test
  void shouldRefuseBottomlessJson() {
    assertThatThrownBy(
            () -> read("{\"tasks\":" + "[".repeat(1_000_000), SubmitTasksRequest.newBuilder()))
        .isInstanceOf(RefusedException.class);
  }
}
