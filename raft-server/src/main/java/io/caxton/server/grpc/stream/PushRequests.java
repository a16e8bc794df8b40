package io.caxton.server.grpc.stream;

import io.caxton.server.error.RefusedException;
import io.grpc.stub.StreamObserver;

/**
 * An agent's side of a {@link PushStream}: its first message opens the stream, the others give
 * credit.
 *
 * @param <Q> its messages
 */
abstract class PushRequests<Q> implements StreamObserver<Q> {
  private final PushStream<?> push;

  PushRequests(PushStream<?> push) {
    this.push = push;
  }

  /** Opens the stream or adds credit; what this throws ends the stream. */
  abstract void take(Q message);

  static RefusedException neither() {
    return RefusedException.invalid("message", "must set either 'open' or 'credit'");
  }

  @Override
  public final void onNext(Q message) {
    try {
      take(message);
    } catch (RuntimeException e) {
      push.fail(e);
    }
  }

  @Override
  public final void onError(Throwable cause) {
    push.leave();
  }

  @Override
  public final void onCompleted() {
    push.complete();
  }
}
