package io.caxton.server.ratis.peer;

import java.util.Optional;

/** The stream on which entries or a heartbeat arrived last, and whether it broke. Thread-safe. */
public final class LeaderLine {
  private volatile long heardNanos = System.nanoTime();
  private volatile Optional<OwnMail<?>> newest = Optional.empty();
  private volatile Runnable whenBroken = () -> {};

  /** The listener runs on a thread of the Raft port, and must not wait. */
  public void whenBroken(Runnable listener) {
    whenBroken = listener;
  }

  void heard(OwnMail<?> stream) {
    heardNanos = System.nanoTime();
    newest = Optional.of(stream);
  }

  void broke(OwnMail<?> stream) {
    if (newest.equals(Optional.of(stream))) {
      whenBroken.run();
    }
  }

  /** Whether it ended without a word, and nothing has arrived since. */
  public boolean isBroken() {
    return newest.filter(OwnMail::isBroken).isPresent();
  }

  /** Since entries or a heartbeat arrived. */
  public long silenceMillis() {
    return (System.nanoTime() - heardNanos) / 1_000_000;
  }
}
