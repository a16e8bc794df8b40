package io.caxton.client.call;

import io.caxton.client.node.ClientTimer;
import io.caxton.v1.Call;
import io.caxton.v1.OpenSessionResponse;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** One open session with the cluster. */
final class OpenSession {
  private final long id;
  private final long timeoutNanos;
  private final SequenceWindow window = new SequenceWindow();
  private final ClientTimer timer;
  private volatile long usedNanos;

  OpenSession(OpenSessionResponse opened, ClientTimer timer) {
    this.timer = timer;
    usedNanos = timer.nanoTime();
    id = opened.getSessionId();
    timeoutNanos = TimeUnit.MILLISECONDS.toNanos(opened.getTimeoutMillis());
  }

  long id() {
    return id;
  }

  /** Names one mutating call; empty if too many are open. */
  Optional<Call> begin() {
    usedNanos = timer.nanoTime();
    synchronized (window) {
      long sequence = window.open();
      return sequence == 0
          ? Optional.empty()
          : Optional.of(
              Call.newBuilder()
                  .setSessionId(id)
                  .setSequence(sequence)
                  .setFirstOpen(window.firstOpen())
                  .build());
    }
  }

  void end(Call call) {
    window.close(call.getSequence());
  }

  boolean idle() {
    return window.empty();
  }

  boolean needsKeeping(long nowNanos) {
    return nowNanos - usedNanos > timeoutNanos / 3;
  }

  void kept() {
    usedNanos = timer.nanoTime();
  }
}
