package io.caxton.jepsen.bench.capacity;

import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.KeyedAgent;
import io.caxton.client.durable.KeyedMethod;
import io.caxton.client.durable.Worker;
import io.caxton.jepsen.demo.process.ParentWatch;
import java.util.List;
import java.util.Map;

/** A worker of {@link KeyedAgentMeasurement}, written with the public API. */
public final class KeyedWorkerProcess {
  /** The numbers of the calls that an agent has handled, in order. */
  record CallLog(List<Integer> calls) {}

  static final String READY = "ready";
  static final KeyedAgent<CallLog> AGENT =
      KeyedAgent.of("users", CallLog.class, new CallLog(List.of()));
  static final KeyedMethod<CallLog, Integer, CallLog> APPEND =
      AGENT.method("append", Integer.class, CallLog.class);

  private KeyedWorkerProcess() {}

  public static void main(String[] addresses) {
    ParentWatch.start();
    Worker.builder(CaxtonClient.builder().environment(Map.of()).addresses(addresses).build())
        .concurrency(1_000)
        .handle(
            APPEND,
            (run, state, call) -> {
              state.get().calls().add(call);
              return state.get();
            })
        .start();
    System.out.println(READY);
  }
}
