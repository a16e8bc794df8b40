package io.caxton.client.call;

import com.google.protobuf.MessageLite;
import io.caxton.client.failure.CallFailure;
import io.caxton.client.node.ClientConfig;
import io.caxton.v1.Call;
import io.caxton.v1.ErrorReason;
import io.grpc.MethodDescriptor;
import java.util.function.Function;

/**
 * A request in a session. All its tries carry the same session, sequence and first_open, so the
 * cluster executes it at most once.
 */
public final class Mutation<Q, R> implements Answer<R> {
  private final Calls calls;
  private final MethodDescriptor<Q, R> method;
  private final Function<Call, Q> request;
  private final Answer<R> answer;
  private final long waitNanos;
  private final long deadlineNanos;
  private OpenSession session;
  private Call call;

  public Mutation(
      Calls calls,
      MethodDescriptor<Q, R> method,
      Function<Call, Q> request,
      Answer<R> answer,
      long waitNanos,
      long deadlineNanos) {
    this.calls = calls;
    this.method = method;
    this.request = request;
    this.answer = answer;
    this.waitNanos = waitNanos;
    this.deadlineNanos = deadlineNanos;
  }

  public void start() {
    if (calls.closed()) {
      neverBegun(CallFailure.of(CallFailure.Cause.CONNECTION, true, "the client was closed"));
    } else {
      calls.sessions().begin(this);
    }
  }

  void begun(OpenSession inSession, Call as) {
    session = inSession;
    call = as;
    Q message = calls.traces().fit(request.apply(as));
    int bytes = ((MessageLite) message).getSerializedSize();
    if (bytes > ClientConfig.SENT_BYTES_MAX) {
      failed(tooLarge(bytes));
      return;
    }
    new Request<>(calls, calls.leader(), method, message, this, true, waitNanos, deadlineNanos)
        .next();
  }

  static CallFailure tooLarge(int bytes) {
    return CallFailure.refused(
        ErrorReason.INVALID_ARGUMENT,
        "request",
        "the request has " + bytes + " bytes, but the limit is " + ClientConfig.CALL_BYTES_MAX);
  }

  void neverBegun(CallFailure failure) {
    answer.failed(failure.withDefinite(true));
  }

  @Override
  public void answered(R response) {
    session.end(call);
    answer.answered(response);
  }

  @Override
  public void failed(CallFailure failure) {
    session.end(call);
    if (failure.reason() == ErrorReason.SESSION_EXPIRED) {
      calls.sessions().expired(session);
      if (failure.definite()) {
        // No try of it was ever executed, so it may go again as a new call.
        start();
        return;
      }
    }
    answer.failed(failure);
  }
}
