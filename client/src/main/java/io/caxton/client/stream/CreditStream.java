package io.caxton.client.stream;

import io.caxton.client.call.Calls;
import io.caxton.client.failure.CallFailure;
import io.caxton.client.failure.GrpcErrors;
import io.caxton.client.failure.Retry;
import io.caxton.client.node.Node;
import io.caxton.v1.ErrorReason;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * An open stream at the leader in which this side says how much more it takes. It ends with any
 * failure and when another node leads; whoever opened it decides about the next one.
 */
public final class CreditStream<Q, R> implements AutoCloseable {
  private final Calls calls;
  private final Consumer<R> onNext;
  private final Consumer<CallFailure> onEnd;
  private final Optional<Node> node;
  private final Consumer<Node> onLeader = this::leaderIs;
  private final AtomicBoolean over = new AtomicBoolean();

  /** Held while the consumers are called. */
  private final ReentrantLock turn = new ReentrantLock();

  private volatile ClientCallStreamObserver<Q> requests;

  /** Both consumers are called on a virtual thread, one at a time; the end once. */
  public CreditStream(
      Calls calls,
      MethodDescriptor<Q, R> method,
      Q open,
      Consumer<R> onNext,
      Consumer<CallFailure> onEnd) {
    this.calls = calls;
    this.onNext = onNext;
    this.onEnd = onEnd;
    node = calls.leader().pick();
    if (node.isEmpty() || calls.closed()) {
      over.set(true);
      calls.leader().search();
      calls
          .virtual()
          .execute(
              () ->
                  onEnd.accept(CallFailure.refused(ErrorReason.NOT_LEADER, "no leader was found")));
      return;
    }
    // Who ends it meanwhile, since another node leads, waits until there is a call to cancel.
    synchronized (this) {
      calls.leader().onLeader(onLeader);
      node.get().owes(true);
      ClientCalls.asyncBidiStreamingCall(
          node.get().channel().newCall(method, CallOptions.DEFAULT.withExecutor(calls.virtual())),
          new Responses());
      send(open);
    }
  }

  public synchronized void send(Q message) {
    if (over.get()) {
      return;
    }
    try {
      requests.onNext(message);
    } catch (RejectedExecutionException clientClosed) {
      end(CallFailure.of(CallFailure.Cause.CONNECTION, true, "the client was closed"));
    }
  }

  private void leaderIs(Node leader) {
    if (leader != node.orElseThrow()
        && end(CallFailure.refused(ErrorReason.NOT_LEADER, leader + " is now the leader"))) {
      cancel("another node is now the leader");
    }
  }

  /** Tells the listener, unless it was told before. */
  private boolean end(CallFailure failure) {
    if (!finish()) {
      return false;
    }
    calls.virtual().execute(() -> inTurn(() -> onEnd.accept(failure)));
    return true;
  }

  private void inTurn(Runnable call) {
    turn.lock();
    try {
      call.run();
    } finally {
      turn.unlock();
    }
  }

  private boolean finish() {
    if (!over.compareAndSet(false, true)) {
      return false;
    }
    calls.leader().forget(onLeader);
    node.orElseThrow().settled(true, true);
    return true;
  }

  private synchronized void cancel(String why) {
    try {
      requests.cancel(why, null);
    } catch (RejectedExecutionException clientClosed) {
      // Its connections are gone, and the call with them.
    }
  }

  /** Ends the stream; nobody hears anything more of it. */
  @Override
  public void close() {
    if (finish()) {
      cancel("closed by the agent");
    }
  }

  private final class Responses implements ClientResponseObserver<Q, R> {
    @Override
    public void beforeStart(ClientCallStreamObserver<Q> stream) {
      requests = stream;
    }

    @Override
    public void onNext(R response) {
      inTurn(
          () -> {
            if (!over.get()) {
              onNext.accept(calls.payloads().open(response));
            }
          });
    }

    @Override
    public void onError(Throwable error) {
      CallFailure failure = GrpcErrors.failure(error, true);
      if (Retry.after(failure) == Retry.FIND_LEADER && !over.get()) {
        calls.leader().failedNanos(node.orElseThrow(), failure, 1);
      }
      end(failure.withDefinite(true));
    }

    @Override
    public void onCompleted() {
      end(CallFailure.refused(ErrorReason.NOT_READY, "the server ended the stream"));
    }
  }
}
