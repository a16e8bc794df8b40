package io.caxton.client.agent.state;

import com.google.protobuf.ByteString;
import java.util.List;

/** A state type that declares its merge. */
record MergingState<S>(StateType<S> type) implements StateType<S> {
  @Override
  public boolean mergesEvents() {
    return true;
  }

  @Override
  public S initial() {
    return type.initial();
  }

  @Override
  public S apply(S state, AgentEvent event) {
    return type.apply(state, event);
  }

  @Override
  public ByteString encode(S state) {
    return type.encode(state);
  }

  @Override
  public S decode(String schemaId, ByteString bytes) {
    return type.decode(schemaId, bytes);
  }

  @Override
  public String schemaId() {
    return type.schemaId();
  }

  @Override
  public List<String> readableSchemaIds() {
    return type.readableSchemaIds();
  }

  @Override
  public ByteString digest(S state) {
    return type.digest(state);
  }
}
