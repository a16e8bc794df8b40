package io.caxton.server.grpc.stream;

import io.caxton.server.error.Fatal;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.GrpcErrors;
import io.caxton.server.grpc.wait.WaitingLines;
import io.caxton.state.fleet.Fleets;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.HeldGrant;
import io.caxton.v1.RunOutcomes;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Pushes to one agent what waits for it, while it gives credit and reads. A stream that nobody
 * reads takes nothing: something is taken only while the transport is ready, and it is bounded by
 * the credit. What is on the way when the stream breaks is delivered again at the next one.
 *
 * @param <R> the responses
 */
public final class PushStream<R> {
  static final int CREDIT_MAX = 10_000;
  private static final int TAKE_MAX = 1_000;
  private static final long RETRY_MILLIS = 20;
  private static final int FULL_SECONDS_MAX = 4;

  /**
   * What was taken.
   *
   * @param response empty if there was nothing
   * @param credit how much of the agent's credit it used up
   */
  record Delivery<R>(Optional<R> response, int credit) {}

  /** An instance of an agent, as it names itself. */
  record Agent(String fleet, String id, long epoch) {
    Agent {
      fleet = Fleets.nameOf(fleet);
    }
  }

  /** Who the agent is, and how to take what waits for it. */
  interface Source<R> {
    Agent agent();

    /** Where something may wait for it. */
    List<WaitingLines.Key> keys();

    /** Where it waits as things are now, if that changes. */
    default List<WaitingLines.Key> places() {
      return keys();
    }

    /** What the agent does not hold of what was delivered to it. */
    CompletableFuture<Delivery<R>> redeliver();

    CompletableFuture<Delivery<R>> take(int max);

    /** The queues whose tasks it takes, if it is a stream of grants. */
    default List<String> queues() {
      return List.of();
    }

    /** The response that reports cancelled grants, if this stream reports them. */
    default Optional<R> cancellations(List<HeldGrant> grants) {
      return Optional.empty();
    }

    /** The response that reports changed runs, if this stream reports them. */
    default Optional<R> changes(List<HeldGrant> runs, Optional<RunOutcomes> resumed) {
      return Optional.empty();
    }

    /** The response that reports a lasting lack of credit, if this stream reports that. */
    default Optional<R> atLimit() {
      return Optional.empty();
    }
  }

  private final ServerCallStreamObserver<R> call;
  private final WaitingLines lines;
  private final PushStreams streams;
  private final StreamLimit limit;

  // Guarded by this.
  private final List<HeldGrant> cancelled = new ArrayList<>();
  private final List<HeldGrant> changed = new ArrayList<>();
  private Source<R> source;
  private WaitingLines.Waiter waiter;
  private int credit;
  private int fullSeconds;
  private boolean delivering;
  private boolean closed;

  public PushStream(
      ServerCallStreamObserver<R> call,
      WaitingLines lines,
      PushStreams streams,
      StreamLimit limit) {
    this.call = call;
    this.lines = lines;
    this.streams = streams;
    this.limit = limit;
  }

  /** While the call's handlers may still be set. */
  public void begin() {
    call.setOnCancelHandler(this::leave);
    call.setOnReadyHandler(this::pump);
    try {
      limit.enter();
      streams.register(this);
    } catch (RefusedException e) {
      synchronized (this) {
        closed = true;
      }
      call.onError(GrpcErrors.of(e));
    }
  }

  void open(Source<R> opened, int firstCredit) {
    synchronized (this) {
      if (source != null) {
        throw RefusedException.invalid(
            "open", "the stream is already open: send 'open' only in the first message");
      }
      if (closed) {
        return;
      }
      source = opened;
      streams.index(opened.agent(), this);
      delivering = true;
    }
    streams.endOlder(this);
    redeliver(opened);
    addCredit(firstCredit);
  }

  void addCredit(int more) {
    synchronized (this) {
      if (source == null) {
        throw RefusedException.invalid(
            "message", "the first message on the stream must set 'open'");
      }
      if (more < 0 || more > CREDIT_MAX || credit + more > CREDIT_MAX) {
        throw RefusedException.invalid(
            "credit",
            Integer.toUnsignedString(more)
                + " would raise the stream's credit above the limit of "
                + CREDIT_MAX);
      }
      credit += more;
    }
    pump();
  }

  synchronized void withdrawCredit(int less) {
    if (source == null || less < 0 || less > CREDIT_MAX || credit - less < -CREDIT_MAX) {
      throw RefusedException.invalid(
          "withdrawn_credit",
          Integer.toUnsignedString(less)
              + " must be at most "
              + CREDIT_MAX
              + " and must have been given on this stream");
    }
    credit -= less;
  }

  /** An agent that does not read learns of further cancellations from its renewals. */
  synchronized void cancelled(HeldGrant grant) {
    if (cancelled.size() < CREDIT_MAX) {
      cancelled.add(grant);
    }
    sendCancellations();
  }

  synchronized List<String> queues() {
    return source.queues();
  }

  synchronized boolean isFull() {
    return credit <= 0;
  }

  synchronized void checkLimit() {
    if (closed
        || source == null
        || fullSeconds == FULL_SECONDS_MAX
        || (credit > 0 && fullSeconds == 0)) {
      return;
    }
    if (!lines.any(source.places())) {
      fullSeconds = 0;
    } else if (isFull() && ++fullSeconds == FULL_SECONDS_MAX) {
      source.atLimit().ifPresent(call::onNext);
    }
  }

  /** An agent that is behind gets no outcomes, and asks for them. */
  synchronized void changed(HeldGrant run, Optional<RunOutcomes> resumed) {
    if (changed.size() < CREDIT_MAX) {
      changed.add(run);
    }
    sendChanges(resumed);
  }

  private void sendChanges(Optional<RunOutcomes> resumed) {
    if (!changed.isEmpty() && !closed && call.isReady()) {
      Optional<R> response = source.changes(changed, resumed);
      changed.clear();
      response.ifPresent(call::onNext);
    }
  }

  /** Waits for a delivery in flight, because that may contain the cancelled grant. */
  private void sendCancellations() {
    if (!cancelled.isEmpty() && !closed && !delivering && call.isReady()) {
      Optional<R> response = source.cancellations(cancelled);
      cancelled.clear();
      response.ifPresent(call::onNext);
    }
  }

  /**
   * Takes if there is credit, a reader and something there; else waits for what is missing. All
   * under one lock: whoever closed this knows that it proposes nothing more, and who is woken finds
   * where he waited.
   */
  private void pump() {
    pump(false);
  }

  /**
   * @param expected something will be there when the take is applied
   */
  private synchronized void pump(boolean expected) {
    sendChanges(Optional.empty());
    sendCancellations();
    if (closed || source == null || delivering || credit <= 0 || !call.isReady()) {
      return;
    }
    if (waiter != null) {
      lines.unpark(waiter);
      waiter = null;
    }
    List<WaitingLines.Key> places = source.places();
    if (expected || lines.any(places)) {
      delivering = true;
      take(source, Math.min(credit, TAKE_MAX));
    } else {
      waiter = lines.park(places, told -> woken(told, false), told -> woken(told, true));
    }
  }

  /** One that was woken and cannot take wakes the next, also when this has ended meanwhile. */
  private void woken(WaitingLines.Waiter served, boolean early) {
    synchronized (this) {
      if (waiter == served) {
        waiter = null;
      }
    }
    pump(early);
    if (!canTake()) {
      lines.wakeNext(served);
    }
  }

  /** Not if it waits again: then what it was woken for is nothing for it now. */
  private synchronized boolean canTake() {
    return !closed && credit > 0 && call.isReady() && waiter == null;
  }

  private void take(Source<R> from, int max) {
    try {
      from.take(max).whenComplete(Fatal.guard(this::delivered));
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  /** Until it was done nothing new is taken: what the agent is owed comes first. */
  private synchronized void redeliver(Source<R> from) {
    if (closed) {
      return;
    }
    try {
      from.redeliver()
          .whenComplete(
              Fatal.guard((delivery, failure) -> done(delivery, failure, () -> redeliver(from))));
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void delivered(Delivery<R> delivery, Throwable failure) {
    done(delivery, failure, this::pumpAgain);
  }

  private void pumpAgain() {
    synchronized (this) {
      delivering = false;
    }
    pump();
  }

  private void done(Delivery<R> delivery, Throwable failure, Runnable again) {
    if (failure != null) {
      if (retriable(failure)) {
        CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS).execute(again);
      } else {
        fail(failure);
      }
      return;
    }
    synchronized (this) {
      delivering = false;
      if (!closed && delivery.response().isPresent()) {
        credit -= delivery.credit();
        call.onNext(delivery.response().get());
      }
    }
    pump();
  }

  /** A take that surely did not happen because too much was waiting is made again later. */
  private static boolean retriable(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof RefusedException refused
        && refused.refusal().getReason() == ErrorReason.OVERLOADED;
  }

  synchronized boolean isOf(String fleet, String agentId, long epochMax) {
    return source != null
        && source.agent().fleet().equals(fleet)
        && source.agent().id().equals(agentId)
        && source.agent().epoch() <= epochMax;
  }

  /** Whether both push the same things to the same instance of an agent. */
  boolean pushesTheSameAs(PushStream<?> other) {
    Source<?> theirs = other.source();
    Source<?> ours = source();
    return lines == other.lines
        && ours != null
        && theirs != null
        && ours.agent().equals(theirs.agent())
        && ours.keys().equals(theirs.keys());
  }

  private synchronized Source<R> source() {
    return source;
  }

  /** Empty before it was opened and after its end. */
  synchronized Optional<ConnectedAgent> agent() {
    if (closed || source == null) {
      return Optional.empty();
    }
    boolean waiting = waiter != null && !lines.any(source.places());
    Agent agent = source.agent();
    return Optional.of(new ConnectedAgent(agent.fleet(), agent.id(), agent.epoch(), waiting));
  }

  /** Its agent has opened another one, perhaps because this connection is dead. */
  void replace() {
    fail(
        RefusedException.of(
            ErrorReason.STREAM_REPLACED,
            "this agent opened a newer stream that replaces this one"));
  }

  /** The next take says why: a newer epoch, a lost lease or a deregistration. */
  void endEpoch() {
    take(source(), 1);
  }

  void sendAway() {
    fail(RefusedException.notLeader(Optional.empty(), Optional.empty()));
  }

  void fail(Throwable cause) {
    if (leaveOnce()) {
      call.onError(GrpcErrors.of(cause));
    }
  }

  /** The agent has ended its side. */
  void complete() {
    if (leaveOnce()) {
      call.onCompleted();
    }
  }

  void leave() {
    leaveOnce();
  }

  private boolean leaveOnce() {
    WaitingLines.Waiter parked;
    Source<R> last;
    synchronized (this) {
      if (closed) {
        return false;
      }
      closed = true;
      parked = waiter;
      waiter = null;
      last = source;
    }
    if (parked != null) {
      lines.unpark(parked);
    }
    streams.unregister(this);
    limit.leave();
    if (last != null) {
      streams.unindex(last.agent(), this);
      // What this one was woken for and did not take.
      lines.wakeLeftOver(last.keys());
    }
    return true;
  }
}
