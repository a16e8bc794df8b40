package io.caxton.client.agent.life;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.AttemptEnd;
import io.caxton.client.agent.StopReason;
import io.caxton.v1.Agent;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.RegisterAgentRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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

  /** A cluster below feature level 12 can do without a declaration that asks for nothing. */
  CompletableFuture<Agent> register() {
    var agents = client.fleet(fleet).agents();
    boolean optional =
        registration.hasWorker()
            && registration.getWorker().getVersion().isEmpty()
            && registration.getWorker().getFunctionsCount() == 0;
    return agents
        .register(registration)
        .exceptionallyCompose(
            failure ->
                optional
                        && (failure instanceof CompletionException ? failure.getCause() : failure)
                            instanceof CaxtonException rejected
                        && rejected.reason() == ErrorReason.UNSUPPORTED
                    ? agents.register(registration.toBuilder().clearWorker().build())
                    : CompletableFuture.failedFuture(failure));
  }
}
