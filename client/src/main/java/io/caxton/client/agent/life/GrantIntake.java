package io.caxton.client.agent.life;

import io.caxton.client.CaxtonException;
import io.caxton.client.GrantListener;
import io.caxton.client.GrantStream;
import io.caxton.client.envelope.Envelopes;
import io.caxton.client.envelope.PayloadFields;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.OpenGrants;
import io.caxton.v1.StreamGrantsResponse;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Keeps a grant stream open at whoever leads, with credit for the free slots. */
final class GrantIntake {
  private static final long PAUSE_MIN_MILLIS = 15;
  private static final long PAUSE_MAX_MILLIS = 500;

  /** By then the cluster has a new stream, and reports later changes on it. */
  private static final long REFRESH_MILLIS = 1_000;

  private final AgentLife agent;
  private final AtomicBoolean warned = new AtomicBoolean();
  private volatile boolean pushChanges = true;

  // Guarded by this.
  private Optional<GrantStream> stream = Optional.empty();
  private long openedNanos;
  private boolean pushCancellations = true;
  private boolean takeTurns;
  private long pauseMillis = PAUSE_MIN_MILLIS;

  GrantIntake(AgentLife agent) {
    this.agent = agent;
    takeTurns = agent.config().takeTurns();
    openedNanos = agent.nanoTime();
  }

  synchronized void open() {
    if (agent.closedToGrants()) {
      return;
    }
    openedNanos = agent.nanoTime();
    agent.counters().streams.increment();
    OpenGrants open =
        OpenGrants.newBuilder()
            .addAllQueues(agent.config().queues())
            .setCredit(agent.runs().creditOfNewStream())
            .setLeaseMillis(Math.clamp(agent.config().taskLease().toMillis(), 0, Integer.MAX_VALUE))
            .setPushCancellations(pushCancellations)
            .setTakeTurns(takeTurns)
            .setPushChanges(pushChanges)
            .addAllHeldGrants(agent.runs().heldGrants())
            .build();
    stream = Optional.of(agent.granted().stream(open, new Listener()));
    agent.later(REFRESH_MILLIS, () -> agent.aside(agent.cache()::refresh));
  }

  /** False if the cluster was below feature level 12 when the stream opened. */
  boolean reportsChanges() {
    return pushChanges;
  }

  /**
   * Gives credit for free slots: at once when it is worth a message, else with the next tick.
   *
   * @param everyOne also a single slot of many
   */
  synchronized void giveCredit(boolean everyOne) {
    if (stream.isEmpty()) {
      return;
    }
    int credit = agent.runs().takeCredit(everyOne);
    if (credit > 0) {
      stream.get().credit(credit);
    }
  }

  /** Takes back the credit of slots that resumed runs have taken. */
  synchronized void withdrawCredit() {
    int excess = stream.isPresent() ? agent.runs().takeExcessCredit() : 0;
    if (excess > 0) {
      stream.get().withdrawCredit(excess);
    }
  }

  synchronized long openedNanos() {
    return openedNanos;
  }

  synchronized void close() {
    stream.ifPresent(GrantStream::close);
    stream = Optional.empty();
  }

  private synchronized void received() {
    pauseMillis = PAUSE_MIN_MILLIS;
  }

  private void ended(CaxtonException failure) {
    if (agent.endsWith(failure)) {
      return;
    }
    long pause;
    synchronized (this) {
      stream = Optional.empty();
      chooseOptions(failure.reason() == ErrorReason.UNSUPPORTED);
      // An older one of ours may have arrived late and replaced it; it is dead by now.
      pause = failure.reason() == ErrorReason.STREAM_REPLACED ? PAUSE_MAX_MILLIS : pauseMillis;
      pauseMillis = Math.min(2 * pauseMillis, PAUSE_MAX_MILLIS);
    }
    if (failure.reason() == ErrorReason.INVALID_ARGUMENT
        || failure.reason() == ErrorReason.PERMISSION_DENIED) {
      agent.forgotten(failure);
    } else if (failure.reason() != ErrorReason.AGENT_DRAINING) {
      agent.later(pause, this::open);
    }
  }

  /**
   * Drops the newest option that an older cluster rejects. Its next leader may be upgraded, so that
   * one is asked again.
   */
  private void chooseOptions(boolean unsupported) {
    boolean newestWasAsked = pushChanges;
    pushChanges = !unsupported;
    if (unsupported && newestWasAsked) {
      return;
    }
    if (unsupported && takeTurns) {
      agent.warn(
          "agent "
              + agent.config().id()
              + " tries its queues in order, because taking turns requires feature level 11");
    }
    pushCancellations = !unsupported || takeTurns;
    takeTurns = !unsupported && agent.config().takeTurns();
  }

  private final class Listener implements GrantListener {
    @Override
    public void onGrants(StreamGrantsResponse response) {
      received();
      response.getCancelledList().forEach(grant -> agent.runs().lost(GrantKey.of(grant)));
      if (response.getAtLimit() && !warned.getAndSet(true)) {
        agent.warn(
            "runs of %s are waiting because this worker is at its concurrency limit of %d. Raise concurrency, or start more workers"
                .formatted(agent.config().queues(), agent.config().concurrency()));
      }
      var payloads = new PayloadFields(new Envelopes(agent.config().client().references().codec()));
      response.getResumedList().forEach(outcomes -> agent.cache().resumed(outcomes, payloads));
      response.getChangedList().forEach(agent.cache()::changed);
      if (response.getRedelivered()) {
        agent.runs().redelivered(response.getGrantsList());
      } else {
        agent.runs().granted(response.getGrantsList());
        giveCredit(false);
      }
    }

    @Override
    public void onEnd(CaxtonException failure) {
      ended(failure);
    }
  }
}
