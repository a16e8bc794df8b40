package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.caxton.state.Commands;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.RunItem;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AwaitChecksTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          late                        | true  | task_id: 't' resume {}
          late                        | true  | message {conversation_id: 'c'} key: 'k' step {}
          unread                      | false | task_id: 't' key: 'k' unread: false
          message                     | false | message {conversation_id: 'c'} resume {}
          resume.claim                | false | task_id: 't' resume {claim: true delay_millis: 1}
          resume.delay_millis         | false | task_id: 't' resume {delay_millis: 0xffffffffffffffff}
          awaits                      | false | task_id: 't' spending {} awaits {}
          awaits                      | false | task_id: 't' poll: true awaits {}
          awaits.seen                 | false | task_id: 't' awaits {seen: 0xffffffff}
          awaits.keys                 | false | task_id: 't' awaits {more: true}
          awaits.keys                 | false | task_id: 't' awaits {suspend {}}
          awaits.keys[0]              | false | task_id: 't' awaits {keys: 'a b'}
          awaits.suspend              | false | message {conversation_id: 'c'} awaits {keys: 'k' suspend {cached: true}}
          awaits.suspend.wake_millis  | false | task_id: 't' awaits {suspend {wake_millis: 0x7fffffffffffffff}}
          part.spans                  | false | task_id: 't' part {seq: 1 body: 'ab' spans {bytes: 1}}
          """)
  void shouldNameTheInvalidField(String field, boolean late, String item) throws Exception {
    AdvanceRunsRequest.Builder request =
        AdvanceRunsRequest.newBuilder()
            .setCall(TestReplica.call(1, 1, 1))
            .setAgentId("a")
            .setLate(late)
            .addItems(TextFormat.parse(item, RunItem.class));
    assertThat(Commands.check(TestReplica.command(request)).orElseThrow().getField())
        .endsWith(field);
  }
}
