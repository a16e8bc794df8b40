package io.caxton.client.agent.step;

import io.caxton.client.CaxtonException;
import io.caxton.client.Fleet;
import io.caxton.client.agent.StopReason;
import io.caxton.client.agent.life.AgentLife;
import io.caxton.client.agent.recovery.EventReader;
import io.caxton.client.agent.recovery.LiveState;
import io.caxton.client.agent.state.AgentEvent;
import io.caxton.client.agent.state.ApplyFailure;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;

/**
 * Brings into a living state what another instance did apart. A step with an event finds that by
 * itself; an agent that takes none would never hear of it.
 */
final class MergedEvents<S> {
  private static final long LOOK_MILLIS = 3_000;

  private final AgentLife agent;
  private final Fleet fleet;
  private final LiveState<S> memory;

  MergedEvents(AgentLife agent, Fleet fleet, LiveState<S> memory) {
    this.agent = agent;
    this.fleet = fleet;
    this.memory = memory;
  }

  void start() {
    agent.later(LOOK_MILLIS, () -> Thread.ofVirtual().start(this::look));
  }

  /** Reads without the lock: steps must not wait for a network that may just have split. */
  private void look() {
    try {
      List<AgentEvent> events = new ArrayList<>();
      new EventReader(fleet, agent.id()).read(apply(List.of()) + 1, 0, events::addAll);
      apply(events);
    } catch (CaxtonException | UncheckedIOException notNow) {
      AgentLife.LOG.log(
          Level.DEBUG,
          "agent " + agent.id() + " cannot read newly merged events: " + notNow.getMessage());
    } catch (ApplyFailure failure) {
      agent.stop(new StopReason(StopReason.Kind.FAILED, failure.getMessage()));
    }
    start();
  }

  /** Those that the state has not; gives its last event. */
  private long apply(List<AgentEvent> events) {
    memory.lock().lock();
    try {
      List<AgentEvent> more = events.stream().filter(event -> event.seq() > memory.seq()).toList();
      if (!more.isEmpty() && !memory.isTentative() && !agent.over()) {
        memory.apply(more);
      }
      return memory.seq();
    } finally {
      memory.lock().unlock();
    }
  }
}
