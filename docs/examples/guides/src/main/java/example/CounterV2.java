package example;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.AgentEvent;
import io.caxton.client.agent.state.Sha256;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import java.util.List;

/** Replaces {@link Counter} and changes its checkpoint format from "7" to "count=7". */
public final class CounterV2 implements StateType<Long> {
  @Override
  public Long initial() {
    return 0L;
  }

  @Override
  public Long apply(Long count, AgentEvent event) {
    return count + 1;
  }

  @Override
  public String schemaId() {
    return "count-2";
  }

  @Override
  public List<String> readableSchemaIds() {
    return List.of("count-1", "count-2");
  }

  @Override
  public ByteString encode(Long count) {
    return ByteString.copyFromUtf8("count=" + count);
  }

  @Override
  public Long decode(String schemaId, ByteString bytes) {
    String text = bytes.toStringUtf8();
    return Long.valueOf(schemaId.equals("count-1") ? text : text.substring("count=".length()));
  }

  /** Hashes the old format, so that both builds report the same digest for the same state. */
  @Override
  public ByteString digest(Long count) {
    return Sha256.of(ByteString.copyFromUtf8(count.toString()));
  }

  static StatefulAgent<Long> start(CaxtonClient client) {
    return StatefulAgent.builder(client, new CounterV2())
        .id("counter")
        .onMessage((count, m) -> new Step().event(m.getBody()).reply(m, "number " + (count + 1)))
        .start();
  }

  public static void main(String[] addresses) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build()) {
      start(client).awaitStopped();
    }
  }
}
