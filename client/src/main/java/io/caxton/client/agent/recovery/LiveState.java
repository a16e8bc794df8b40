package io.caxton.client.agent.recovery;

import io.caxton.client.agent.state.AgentEvent;
import io.caxton.client.agent.state.ApplyFailure;
import io.caxton.client.agent.state.RecoverySpeed;
import io.caxton.client.agent.state.StateType;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/** The state and the last event in it. Whoever holds the lock is in the middle of a step. */
public final class LiveState<S> {
  private final StateType<S> type;
  private final RecoverySpeed speed;

  private final ReentrantLock lock;

  // Guarded by lock.
  private S state;
  private long seq;
  private volatile boolean tentative;

  LiveState(StatefulConfig<S> config, S state, long seq, RecoverySpeed speed) {
    type = config.type();
    lock = config.steps();
    this.state = state;
    this.seq = seq;
    this.speed = speed;
  }

  public ReentrantLock lock() {
    return lock;
  }

  public S state() {
    return state;
  }

  public long seq() {
    return seq;
  }

  /** From now on it has events that the cluster has not: no checkpoint may be made of it. */
  public void goApart() {
    tentative = true;
  }

  public boolean isTentative() {
    return tentative;
  }

  StateType<S> type() {
    return type;
  }

  /** The next events of the journal, already committed. */
  public void apply(List<AgentEvent> events) {
    long began = System.nanoTime();
    for (AgentEvent event : events) {
      if (event.seq() != seq + 1) {
        throw new IllegalStateException(
            "event " + event.seq() + " is out of sequence; the last applied event is " + seq);
      }
      state = ApplyFailure.applying(type, state, event);
      seq = event.seq();
    }
    speed.applied(events.size(), System.nanoTime() - began);
  }
}
