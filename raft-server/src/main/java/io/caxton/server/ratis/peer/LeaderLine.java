package io.caxton.server.ratis.peer;

/** The connection by which entries or a heartbeat came last, and whether it broke. Thread-safe. */
public final class LeaderLine {
  private volatile long heardNanos = System.nanoTime();
  private volatile Connection newest = new Connection();
  private volatile Runnable whenBroken = () -> {};

  /** One of a caller, who may be the leader. */
  public final class Connection {
    private volatile boolean broken;

    void heard() {
      heardNanos = System.nanoTime();
      newest = this;
    }

    public void broke() {
      broken = true;
      if (equals(newest)) {
        whenBroken.run();
      }
    }
  }

  /** The listener runs on a thread of the Raft port, and must not wait. */
  public void whenBroken(Runnable listener) {
    whenBroken = listener;
  }

  /** Whether it has ended, and nothing has arrived since. */
  public boolean isBroken() {
    return newest.broken;
  }

  /** Since entries or a heartbeat arrived. */
  public long silenceMillis() {
    return (System.nanoTime() - heardNanos) / 1_000_000;
  }
}
