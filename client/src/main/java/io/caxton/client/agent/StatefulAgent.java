package io.caxton.client.agent;

import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.apart.ApartEpoch;
import io.caxton.client.agent.life.AgentConfig;
import io.caxton.client.agent.life.Lives;
import io.caxton.client.agent.recovery.LiveState;
import io.caxton.client.agent.recovery.StatefulConfig;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import io.caxton.client.agent.step.AgentOver;
import io.caxton.client.agent.step.StatefulLife;
import io.caxton.v1.Checkpoint;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * An agent that comes back exactly: its state is rebuilt from a checkpoint and the events after it,
 * and every step it takes counts once, whenever it dies. When its epoch was lost it recovers and
 * goes on by itself; when a newer instance has taken its id it stops for good.
 */
public final class StatefulAgent<S> implements AutoCloseable {
  private final Lives<StatefulLife<S>> lives;

  StatefulAgent(AgentConfig agent, StatefulConfig<S> config) {
    lives = new Lives<>(agent, before -> StatefulLife.start(agent, config, before));
  }

  /** Works through this client, which must outlive the agent. */
  public static <S> StatefulAgentBuilder<S> builder(CaxtonClient client, StateType<S> type) {
    return new StatefulAgentBuilder<>(client, type);
  }

  public String id() {
    return epoch().agentId();
  }

  /** Rises when it has come back. */
  public AgentEpoch epoch() {
    return lives.now().agent().identity();
  }

  /** How it came back last. */
  public RecoveryReport recovery() {
    return lives.now().recovery();
  }

  /** What it does with tasks and its lease. */
  public AgentStats stats() {
    return lives.now().agent().stats();
  }

  /** Completes when the agent has stopped for good. */
  public CompletableFuture<StopReason> stopped() {
    return lives.stopped();
  }

  /**
   * Waits until the agent has stopped, closed or replaced by a newer instance. So a program that
   * does nothing else ends with a code that is not 0 if its agent cannot go on.
   *
   * @throws IllegalStateException if it stopped for another reason
   */
  public StopReason awaitStopped() {
    return lives.awaitStopped();
  }

  /** Present from its first step apart until it has recovered. */
  public Optional<StepsApart> apart() {
    return lives.now().apart().flatMap(ApartEpoch::kept);
  }

  /** The last event in the state. */
  public long seq() {
    LiveState<S> memory = lives.now().memory();
    return read(memory, state -> memory.seq());
  }

  /** Looks at the state between two steps; what it gives must not be the state itself. */
  public <R> R read(Function<S, R> look) {
    return read(lives.now().memory(), look);
  }

  private static <S, R> R read(LiveState<S> memory, Function<S, R> look) {
    memory.lock().lock();
    try {
      return look.apply(memory.state());
    } finally {
      memory.lock().unlock();
    }
  }

  /**
   * A step of its own, for what comes from elsewhere than messages and tasks. One without an event
   * fails when its outcome is unknown; with one it is found out. Waits while the agent comes back.
   *
   * @throws CaxtonException if the cluster refuses it
   * @throws IllegalStateException if the agent has stopped, or was lost in the middle of the step:
   *     the state after its return tells whether it counts
   */
  public void step(Function<S, Step> decision) {
    boolean taken;
    do {
      taken = step(lives.living(), decision);
    } while (!taken);
  }

  /** False if that epoch ended before the step was sent or kept: it is for the next one. */
  private boolean step(StatefulLife<S> life, Function<S, Step> decision) {
    try {
      life.steps().own(() -> decision.apply(life.memory().state()));
      return true;
    } catch (AgentOver over) {
      if (over.isBeforeStep()
          && life.apart().isPresent()
          && !stopped().isDone()
          && !Thread.currentThread().isInterrupted()) {
        return false;
      }
      throw new IllegalStateException("agent " + id() + " has stopped", over);
    } catch (RuntimeException unchecked) {
      throw unchecked;
    } catch (Exception interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("agent " + id() + " was interrupted", interrupted);
    }
  }

  /** Saves the state as it is now, whatever the policy. */
  public CompletableFuture<Checkpoint> checkpoint() {
    return lives.now().checkpointer().save();
  }

  /** Takes nothing new and finishes what it holds; {@link #close} ends it then. */
  public void drain() {
    lives.drain();
  }

  /**
   * Lets handlers finish within the grace, saves what is new, gives back what is left, and leaves
   * the registry. Called by one of its own handlers it returns at once.
   */
  @Override
  public void close() {
    lives.close();
  }
}
