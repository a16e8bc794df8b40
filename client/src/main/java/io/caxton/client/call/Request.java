package io.caxton.client.call;

import io.caxton.client.failure.CallFailure;
import io.caxton.client.failure.GrpcErrors;
import io.caxton.client.failure.Pauses;
import io.caxton.client.failure.Reasons;
import io.caxton.client.failure.Retry;
import io.caxton.client.node.LeaderFinder;
import io.caxton.client.node.Node;
import io.caxton.client.node.NodeChoice;
import io.caxton.text.ApartText;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * One request until its one outcome: the same message is tried, from node to node, until it is
 * answered, refused for good, or its deadline has passed. Never two tries at once.
 */
public final class Request<Q, R> implements LeaderFinder.Waiting {
  private final Calls calls;
  private final NodeChoice choice;
  private final MethodDescriptor<Q, R> method;
  private final Q plain;
  private final Answer<R> answer;
  private final boolean mutating;

  /** How long the server may keep the question to itself; part of no try's silence. */
  private final long waitNanos;

  private final long deadlineNanos;
  private final long begunNanos;

  // Only touched by the one try or pause that is under way.
  private Q message;
  private int tries;
  private int timeouts;

  /** Once one try was unknown the request stays so, until the log itself answers. */
  private boolean unknown;

  private Optional<CallFailure> last = Optional.empty();

  public Request(
      Calls calls,
      NodeChoice choice,
      MethodDescriptor<Q, R> method,
      Q message,
      Answer<R> answer,
      boolean mutating,
      long waitNanos,
      long deadlineNanos) {
    this.calls = calls;
    this.choice = choice;
    this.method = method;
    plain = message;
    this.answer = answer;
    this.mutating = mutating;
    this.waitNanos = waitNanos;
    this.deadlineNanos = deadlineNanos;
    begunNanos = calls.timer().nanoTime();
  }

  @Override
  public boolean overdue(long nowNanos) {
    return nowNanos - deadlineNanos >= 0;
  }

  @Override
  public boolean hasNode() {
    return !toLeader() && choice.pick().isPresent();
  }

  /** Makes the next try, or waits for a leader to try at. */
  @Override
  public void next() {
    if (calls.closed()) {
      giveUp("the client was closed");
      return;
    }
    Optional<CallFailure> rejection = calls.leader().rejection();
    if (rejection.isPresent()) {
      settle(rejection.get());
      return;
    }
    long leftNanos = deadlineNanos - calls.timer().nanoTime();
    if (leftNanos <= 0) {
      long millis = (calls.timer().nanoTime() - begunNanos) / 1_000_000;
      giveUp(calls.leader().explain("no response in " + millis + " ms"));
      return;
    }
    Optional<Node> node = choice.pick();
    if (node.isEmpty()) {
      calls.leader().await(this);
    } else {
      tryAt(node.get(), Math.min(leftNanos, waitNanos + tryNanos()));
    }
  }

  private long tryNanos() {
    return calls.config().tryTimeout().toNanos() << Math.min(timeouts, 5);
  }

  private void tryAt(Node node, long tryNanos) {
    if (tries == 0) {
      try {
        message = calls.payloads().seal(plain);
      } catch (RuntimeException failed) {
        settle(
            CallFailure.of(
                CallFailure.Cause.PROTOCOL, true, "the payload codec failed: " + failed));
        return;
      }
    }
    tries++;
    if (toLeader()) {
      node.owes(waitNanos > 0);
    }
    // A retry has its own gRPC call, in case the shared stream is the problem.
    if (tries == 1
        && toLeader()
        && node.multiplexed().send(method, message, tryNanos, new Try(node, () -> true))) {
      return;
    }
    ClientCall<Q, R> call =
        node.channel()
            .newCall(
                method, CallOptions.DEFAULT.withDeadline(calls.timer().deadlineAfter(tryNanos)));
    ClientCalls.asyncUnaryCall(
        call,
        message,
        new Try(node, () -> call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) != null));
  }

  /** Only a leader's silence is looked into; other tries just time out. */
  private boolean toLeader() {
    return choice == calls.leader();
  }

  private void settled(Node node, boolean answered) {
    if (toLeader()) {
      node.settled(waitNanos > 0, answered);
    }
  }

  private void failed(Node node, CallFailure failure) {
    last = Optional.of(failure);
    unknown |= mutating && !failure.definite();
    Retry retry = choice.onlyOneTry() || calls.closed() ? Retry.NO : Retry.after(failure);
    switch (retry) {
      case NO -> settle(failure);
      case FIND_LEADER -> again(choice.failedNanos(node, failure, tries));
      case AGAIN -> {
        timeouts++;
        choice.late(node);
        next();
      }
      case AFTER_PAUSE -> again(Pauses.after(failure));
    }
  }

  private void again(long pauseNanos) {
    if (pauseNanos == 0) {
      next();
    } else {
      long leftNanos = Math.max(0, deadlineNanos - calls.timer().nanoTime());
      calls.later(Math.min(pauseNanos, leftNanos), this::next);
    }
  }

  private void giveUp(String why) {
    CallFailure failure =
        last.map(f -> f.withMessage(why + "; last attempt: " + f.message()))
            .orElseGet(
                () ->
                    CallFailure.of(
                        CallFailure.Cause.CONNECTION, true, why + "; no leader was found"));
    settle(
        calls
            .leader()
            .split()
            .map(ApartText::of)
            .filter(split -> !failure.details().containsKey("apart_since_wall_millis"))
            .map(split -> failure.withMessage(failure.message() + "; " + split))
            .orElse(failure));
  }

  private void settle(CallFailure failure) {
    boolean definite =
        !mutating
            || (failure.definite()
                && (!unknown
                    || (choice.hasOneLog() && Reasons.rule(failure.reason()).getConclusive())));
    answer.failed(failure.withDefinite(definite));
  }

  private final class Try implements StreamObserver<R> {
    private final Node node;
    private final BooleanSupplier sent;
    private R response;

    Try(Node node, BooleanSupplier sent) {
      this.node = node;
      this.sent = sent;
    }

    @Override
    public void onNext(R value) {
      response = value;
    }

    @Override
    public void onError(Throwable error) {

      CallFailure failure = GrpcErrors.failure(error, sent.getAsBoolean());
      settled(node, failure.cause() == CallFailure.Cause.REFUSED);
      failed(node, failure);
    }

    @Override
    public void onCompleted() {
      settled(node, true);
      answer.answered(calls.payloads().open(response));
    }
  }
}
