package io.caxton.jepsen.demo.apart;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.Milestone;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import io.caxton.client.value.Fields;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * The process of an agent that counts its messages, in its state and in the shared value that each
 * names. It holds them until a line comes on its input, and ends with that input.
 */
public final class CountingAgent {
  static final String RECOVERED = "recovered";
  static final String HOLDS = "holds";

  /** Before its count, after each step. */
  static final String COUNTED = "counted ";

  static final int MESSAGES = 100;

  /** So that people can watch the counts rise. */
  private static final long WORK_MILLIS = 5;

  private static final StateType<Long> COUNT =
      StateType.merging(
          StateType.of(
              "count-1",
              () -> 0L,
              (count, event) -> count + 1,
              count -> ByteString.copyFromUtf8(count.toString()),
              bytes -> Long.valueOf(bytes.toStringUtf8())));

  private CountingAgent() {}

  /** Addresses, id, folder of its journal. */
  public static void main(String[] args) throws IOException {
    Semaphore go = new Semaphore(0);
    Set<String> begun = ConcurrentHashMap.newKeySet();
    PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    CaxtonClient client =
        CaxtonClient.builder().environment(Map.of()).addresses(List.of(args[0])).build();
    StatefulAgent.builder(client, COUNT)
        .id(args[1])
        .apart(Path.of(args[2]))
        .messagesAhead(10 * MESSAGES)
        .onRecovered(
            (count, plan) -> {
              out.println(COUNTED + count);
              out.println(RECOVERED);
              return new Step();
            })
        .onMessage(
            (count, message) -> {
              String value = message.getBody().toStringUtf8();
              if (begun.add(value)) {
                out.println(HOLDS);
                go.acquire();
              }
              Thread.sleep(WORK_MILLIS);
              return new Step()
                  .event("+1")
                  .update(
                      value,
                      Fields.add("messages", 1),
                      Fields.append("handled", args[1] + "#" + message.getSeq()));
            })
        .onMilestone(milestone -> out.print(milestone == Milestone.APPLIED ? COUNTED + "+\n" : ""))
        .start();
    for (int read = System.in.read(); read >= 0; read = System.in.read()) {
      go.release();
    }
    Runtime.getRuntime().halt(0);
  }
}
