package io.caxton.client.durable;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.state.Sha256;
import io.caxton.v1.Label;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The key of a keyed agent. Text that is not a valid ordering key is sent as a label, and its hash
 * orders the calls.
 */
record AgentKey(String text) {
  private static final String LABEL = "key";
  private static final String HASHED = "sha256:";
  private static final Pattern PLAIN = Pattern.compile("(?!" + HASHED + ")[A-Za-z0-9._:/-]{1,128}");

  /** The limit of a label's value. */
  private static final int BYTES_MAX = 256;

  AgentKey {
    byte[] bytes = text.getBytes(UTF_8);
    if (bytes.length == 0 || bytes.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "the key has " + bytes.length + " bytes, but must have 1 to " + BYTES_MAX);
    }
    if (!new String(bytes, UTF_8).equals(text)) {
      throw new IllegalArgumentException("the key contains half of a surrogate pair");
    }
  }

  /**
   * Rejects a task with the wrong ordering key, which could run concurrently with the agent's other
   * calls.
   */
  static AgentKey of(TaskContext task) {
    String text =
        label(task, LABEL)
            .orElse(PLAIN.matcher(task.orderingKey()).matches() ? task.orderingKey() : "");
    if (text.isEmpty()) {
      throw new FinalFailure(
          "a call to keyed agent '%s' needs a key. Set the task's ordering key, or its label 'key'"
              .formatted(task.queue()));
    }
    AgentKey key = new AgentKey(text);
    if (!task.orderingKey().isEmpty() && !task.orderingKey().equals(key.orderingKey())) {
      throw new FinalFailure(
          "the ordering key is '%s', but for the key '%s' it must be '%s' or empty"
              .formatted(task.orderingKey(), text, key.orderingKey()));
    }
    return key;
  }

  static Optional<String> label(TaskContext task, String name) {
    return task.labels().stream()
        .filter(label -> label.getKey().equals(name))
        .map(Label::getValue)
        .findAny();
  }

  static String sha256(String text) {
    return HexFormat.of().formatHex(Sha256.of(ByteString.copyFromUtf8(text)).toByteArray());
  }

  <I, O> Workflow<I, O> address(Workflow<I, O> workflow) {
    return workflow.orderingKey(orderingKey()).label(LABEL, text);
  }

  private String orderingKey() {
    return PLAIN.matcher(text).matches() ? text : HASHED + sha256(text);
  }
}
