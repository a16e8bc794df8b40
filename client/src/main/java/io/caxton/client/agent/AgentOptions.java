package io.caxton.client.agent;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.life.AgentConfig;
import io.caxton.client.agent.life.Counters;
import io.caxton.client.agent.life.NanoClock;
import io.caxton.client.agent.life.ThisProcess;
import io.caxton.v1.Capability;
import io.caxton.v1.Criticality;
import io.caxton.v1.Label;
import io.caxton.v1.RegisterAgentRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What every kind of agent can be told. */
public abstract sealed class AgentOptions<B extends AgentOptions<B>>
    permits AgentBuilder, StatefulAgentBuilder {
  private final CaxtonClient client;
  private final List<String> queues = new ArrayList<>();
  final RegisterAgentRequest.Builder registration =
      RegisterAgentRequest.newBuilder()
          .setCriticality(Criticality.CRITICALITY_NORMAL)
          .setInstance(ThisProcess.name())
          .setLeaseMillis(10_000);
  private String fleet;
  private boolean takeTurns;
  private int concurrency = 1;
  private Duration taskLease = Duration.ZERO;
  private Duration closeGrace = Duration.ofSeconds(10);
  private Consumer<StopReason> onStopped = reason -> {};
  private Optional<Consumer<AttemptEnd>> onAttemptEnd = Optional.empty();
  private boolean comesBack = true;
  private NanoClock clock = System::nanoTime;

  AgentOptions(CaxtonClient client) {
    this.client = client;
    fleet = client.fleet().name();
  }

  abstract B self();

  /** Who it is: another instance that registers under the same id ends this one. */
  public B id(String agentId) {
    registration.setAgentId(agentId);
    return self();
  }

  /** The client's own fleet unless set. */
  public B fleet(String name) {
    fleet = name;
    return self();
  }

  /** Where its tasks come from, tried in this order; "default" unless set. */
  public B queues(String... names) {
    queues.addAll(Arrays.asList(names));
    return self();
  }

  /**
   * Takes one task from each of its {@link #queues} in turn, so that a backlog in one cannot starve
   * the others. Below feature level 11, the agent logs a warning and tries them in order.
   */
  public B takeTurns(boolean enabled) {
    takeTurns = enabled;
    return self();
  }

  public B capability(Capability capability) {
    registration.addCapabilities(capability);
    return self();
  }

  public B label(String key, String value) {
    registration.addLabels(Label.newBuilder().setKey(key).setValue(value));
    return self();
  }

  public B criticality(Criticality howMuch) {
    registration.setCriticality(howMuch);
    return self();
  }

  /** For people: host and process. */
  public B instance(String text) {
    registration.setInstance(text);
    return self();
  }

  /** How many handlers run at once; 1 unless set. */
  public B concurrency(int handlers) {
    concurrency = handlers;
    return self();
  }

  /**
   * The agent's lease, 10 s unless set; renewed every third of it. Too short: an election or a
   * pause ends the agent. Too long: when it dies, its tasks wait that long for another.
   */
  public B lease(Duration length) {
    registration.setLeaseMillis(Math.clamp(length.toMillis(), 0, Integer.MAX_VALUE));
    return self();
  }

  /**
   * The lease of each grant, extended by itself; the task's or queue's default unless set. Shorter
   * than {@link #lease}, it may cost an extension before a handler starts: how long a grant was on
   * its way is known only by the agent's last renewal.
   */
  public B taskLease(Duration length) {
    taskLease = length;
    return self();
  }

  /** How long closing it lets handlers finish before it interrupts them; 10 s unless set. */
  public B closeGrace(Duration length) {
    closeGrace = length;
    return self();
  }

  /**
   * Whether the agent registers again by itself when its epoch was lost, because the process or the
   * network slept for longer than the lease; true unless set. A newer instance is never driven out.
   */
  public B comesBack(boolean byItself) {
    comesBack = byItself;
    return self();
  }

  /**
   * Told once, on a thread of its own, when the agent has stopped for good. Closing the agent waits
   * up to two seconds for the listener to return.
   */
  public B onStopped(Consumer<StopReason> listener) {
    onStopped = listener;
    return self();
  }

  /**
   * Called with the outcome of each task attempt once the cluster has recorded it, for logs and
   * metrics. Calls can be concurrent. Without a listener, the agent logs timeouts and rejected
   * results as warnings.
   */
  public B onAttemptEnd(Consumer<AttemptEnd> listener) {
    onAttemptEnd = Optional.of(listener);
    return self();
  }

  B clock(NanoClock nanoClock) {
    clock = nanoClock;
    return self();
  }

  final Criticality criticality() {
    return registration.getCriticality();
  }

  final AgentConfig config(boolean takesTasks) {
    check();
    List<String> from = queues.isEmpty() ? List.of("default") : List.copyOf(queues);
    return new AgentConfig(
        client,
        fleet,
        registration.build(),
        takesTasks ? from : List.of(),
        takeTurns,
        concurrency,
        taskLease,
        closeGrace,
        onStopped,
        onAttemptEnd,
        comesBack,
        new Counters(),
        clock);
  }

  private void check() {
    if (id().isEmpty()) {
      throw new IllegalArgumentException("an agent needs an id; call id(...) before start()");
    }
    if (concurrency < 1 || concurrency > 10_000) {
      throw new IllegalArgumentException(
          "concurrency is " + concurrency + ", but must be from 1 to 10000");
    }
  }

  final String id() {
    return registration.getAgentId();
  }
}
