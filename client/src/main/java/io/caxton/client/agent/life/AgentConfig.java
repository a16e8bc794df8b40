package io.caxton.client.agent.life;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.AttemptEnd;
import io.caxton.client.agent.StopReason;
import io.caxton.v1.RegisterAgentRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * How an agent behaves; its builder says what each knob is for.
 *
 * @param registration who it is, as the cluster hears it in each epoch
 * @param queues none: it takes no tasks
 */
public record AgentConfig(
    CaxtonClient client,
    String fleet,
    RegisterAgentRequest registration,
    List<String> queues,
    boolean takeTurns,
    int concurrency,
    Duration taskLease,
    Duration closeGrace,
    Consumer<StopReason> onStopped,
    Optional<Consumer<AttemptEnd>> onAttemptEnd,
    boolean comesBack,
    Counters counters,
    NanoClock clock) {
  public String id() {
    return registration.getAgentId();
  }
}
