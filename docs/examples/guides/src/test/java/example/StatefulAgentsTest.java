package example;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.AgentMessages;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.v1.Message;
import io.caxton.v1.NewMessage;
import io.caxton.v1.NewTask;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.Performative;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StatefulAgentsTest extends ExampleTestBase {
  private final List<Message> received = new ArrayList<>();
  private AgentMessages customer;

  @BeforeEach
  void openConversation() {
    Agent agent = agent("customer", task -> ByteString.EMPTY);
    customer = client.conversations().of(new AgentEpoch(agent.id(), agent.epoch()));
    customer.open(OpenConversationRequest.newBuilder().setConversationId("c").build()).join();
  }

  private void send(String agentId, String... texts) {
    for (String text : texts) {
      customer
          .send(
              NewMessage.newBuilder()
                  .setConversationId("c")
                  .setToAgent(agentId)
                  .setPerformative(Performative.PERFORMATIVE_REQUEST)
                  .setReplyWith(text.replace(' ', '_'))
                  .setBody(bytes(text))
                  .build())
          .join();
    }
  }

  private List<String> replies() {
    for (Message message : customer.receive(10, Duration.ZERO).join()) {
      received.add(message);
      customer.ack(AgentMessages.id(message)).join();
    }
    return received.stream().map(message -> message.getBody().toStringUtf8()).toList();
  }

  private void awaitReplies(String... texts) {
    soon().untilAsserted(() -> assertThat(replies()).containsExactly(texts));
  }

  @Test
  void shouldCount() {
    try (StatefulAgent<Long> agent = Counter.start(client)) {
      send("counter", "a", "b");
      awaitReplies("number 1", "number 2");
    }
    try (StatefulAgent<Long> agent = Counter.start(client)) {
      send("counter", "c");
      awaitReplies("number 1", "number 2", "number 3");
    }
  }

  @Test
  void shouldKeepAccounts() {
    try (var agent = Bank.start(client)) {
      send("bank", "ann 10", "bob 5", "ann -7", "bob -6", "nonsense");
      awaitReplies(
          "balance 10",
          "balance 5",
          "balance 3",
          "refused",
          "io.caxton.client.agent.FinalFailure: expected 'account amount'");
    }
    try (var agent = Bank.start(client)) {
      assertThat(agent.read(Object::toString)).isEqualTo("{ann=3, bob=5}");
    }
  }

  @Test
  void shouldAnswerAnOrderWhenItIsPacked() {
    try (StatefulAgent<SortedMap<String, String>> desk = OrderDesk.start(client)) {
      send("order-desk", "two-books");
      soon().until(() -> desk.read(SortedMap::size) == 1);
    }
    try (StatefulAgent<SortedMap<String, String>> desk = OrderDesk.start(client)) {
      client
          .tasks()
          .submit(
              NewTask.newBuilder()
                  .setQueue("packed")
                  .setPayload(ByteString.copyFromUtf8("c-1"))
                  .build())
          .join();

      awaitReplies("packed c-1");
      assertThat(received.getFirst().getInReplyTo()).isEqualTo("two-books");
      soon().until(() -> desk.read(SortedMap::isEmpty));
    }
  }

  @Test
  void shouldReadTheCheckpointOfAnOlderSchema() {
    try (var agent = Counter.start(client)) {
      send("counter", "a");
      awaitReplies("number 1");
    }
    // The cluster now holds a digest of the old schema for the newest event.
    Counter.start(client).close();
    try (var agent = CounterV2.start(client)) {
      assertThat(agent.recovery().plan().getCheckpoint().getSchemaId()).isEqualTo("count-1");
      send("counter", "b");
      awaitReplies("number 1", "number 2");
    }
    try (var agent = CounterV2.start(client)) {
      assertThat(agent.read(Object::toString)).isEqualTo("2");
    }
  }
}
