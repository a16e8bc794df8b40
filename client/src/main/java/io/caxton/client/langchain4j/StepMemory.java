package io.caxton.client.langchain4j;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import dev.langchain4j.data.message.ChatMessage;
import dev.langchain4j.data.message.ChatMessageDeserializer;
import dev.langchain4j.data.message.ChatMessageSerializer;
import dev.langchain4j.store.memory.chat.ChatMemoryStore;
import io.caxton.client.agent.state.AgentEvent;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Chats as the state of an agent. What is said in a handler counts with its step, or not at all.
 */
public final class StepMemory implements ChatMemoryStore {
  /** For {@code StatefulAgent.builder}: the messages of each chat as JSON, by its id. */
  public static final StateType<SortedMap<String, String>> CHATS =
      StateType.of(
          "langchain4j-chats-1",
          TreeMap::new,
          StepMemory::apply,
          StepMemory::encode,
          StepMemory::decode);

  private final SortedMap<String, String> chats;
  private final Map<String, String> changed = new TreeMap<>();

  /** For one call of a handler, as the store of its {@code ChatMemory}. */
  public StepMemory(SortedMap<String, String> chats) {
    this.chats = chats;
  }

  @Override
  public List<ChatMessage> getMessages(Object id) {
    return ChatMessageDeserializer.messagesFromJson(
        changed.getOrDefault(id.toString(), chats.getOrDefault(id.toString(), "[]")));
  }

  @Override
  public void updateMessages(Object id, List<ChatMessage> messages) {
    changed.put(id.toString(), ChatMessageSerializer.messagesToJson(messages));
  }

  @Override
  public void deleteMessages(Object id) {
    updateMessages(id, List.of());
  }

  /** With an event for each chat that has changed. */
  public Step step() {
    Step step = new Step();
    changed.forEach((id, json) -> step.event(id, ByteString.copyFromUtf8(json)));
    return step;
  }

  private static SortedMap<String, String> apply(
      SortedMap<String, String> chats, AgentEvent event) {
    chats.put(event.partitionKey(), event.body().toStringUtf8());
    chats.remove(event.partitionKey(), "[]");
    return chats;
  }

  private static ByteString encode(SortedMap<String, String> chats) {
    Struct.Builder all = Struct.newBuilder();
    chats.forEach((id, json) -> all.putFields(id, Value.newBuilder().setStringValue(json).build()));
    return all.build().toByteString();
  }

  private static SortedMap<String, String> decode(ByteString bytes) {
    SortedMap<String, String> chats = new TreeMap<>();
    try {
      Struct.parseFrom(bytes)
          .getFieldsMap()
          .forEach((id, json) -> chats.put(id, json.getStringValue()));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("the stored bytes are not a valid chat memory", e);
    }
    return chats;
  }
}
