package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.AgentMessages;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.durable.TypedState;
import io.caxton.client.durable.Workflow;
import io.caxton.v1.Message;
import io.caxton.v1.NewMessage;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.Performative;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TypedStateTest extends RunTestBase {
  record Tags(Set<String> names) {}

  record Tagged(String name) {}

  private static final Workflow<Tagged, Integer> TAG =
      Workflow.of("tags", Tagged.class, Integer.class);
  private static final TypedState<Tags, Tagged> TAGS =
      TypedState.of(
          "tags-1",
          Tags.class,
          Tagged.class,
          new Tags(Set.of()),
          (tags, event) -> {
            tags.names().add(event.name());
            return tags;
          });

  private StatefulAgent<Tags> start() {
    return StatefulAgent.builder(client, TAGS)
        .id("tags")
        .queues(TAG.name())
        .onTask(
            TAGS.taskHandler(
                TAG,
                (tags, tagged, step) -> {
                  step.event(step.run().step("check", Tagged.class, () -> tagged));
                  return tags.names().size();
                }))
        .onMessage(
            TAGS.messageHandler(
                Tagged.class,
                (tags, tagged, step) -> {
                  step.submit(TAG, tagged);
                  step.reply(tags);
                }))
        .start();
  }

  @Test
  void shouldRecoverAndMigrateTheState() {
    try (StatefulAgent<Tags> agent = start()) {
      assertThat(TAG.submit(client, new Tagged("b")).result()).isZero();
      assertThat(TAG.submit(client, new Tagged("a")).result()).isEqualTo(1);
    }
    try (StatefulAgent<Tags> agent = start()) {
      assertThat(agent.read(TAGS::encode)).isEqualTo(bytes("{\"names\":[\"a\",\"b\"]}"));
    }

    TypedState<Integer, Tagged> count =
        TypedState.of("tags-2", Integer.class, Tagged.class, 0, (size, event) -> size + 1)
            .migratingFrom("tags-1", Tags.class, tags -> tags.names().size());
    closing(
        StatefulAgent.builder(client, count)
            .id("tags")
            .queues(TAG.name())
            .onTask(count.taskHandler(TAG, (size, tagged, step) -> size))
            .start());

    assertThat(TAG.submit(client, new Tagged("c")).result()).isEqualTo(2);
  }

  @Test
  void shouldReplyToMessagesAndNameAnInvalidField() {
    StatefulAgent<Tags> agent = closing(start());
    AgentMessages user =
        client
            .conversations()
            .of(new AgentEpoch("user", agent("user", task -> ByteString.EMPTY).epoch()));
    user.open(OpenConversationRequest.newBuilder().setConversationId("c").build()).join();

    assertThat(ask(user, "nmae")).contains("$.nmae: unknown field");
    assertThat(ask(user, "name")).isEqualTo("{\"names\":[]}");
    soon().until(() -> agent.read(tags -> tags.names().contains("a")));
  }

  private static String ask(AgentMessages user, String field) {
    user.send(
            NewMessage.newBuilder()
                .setConversationId("c")
                .setToAgent("tags")
                .setPerformative(Performative.PERFORMATIVE_REQUEST)
                .setReplyWith(field)
                .setBody(bytes("{\"" + field + "\":\"a\"}"))
                .build())
        .join();
    Message reply = user.receive(1, Duration.ofSeconds(30)).join().getFirst();
    user.ack(AgentMessages.id(reply)).join();
    return reply.getBody().toStringUtf8();
  }
}
