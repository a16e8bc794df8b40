package io.caxton.server.ratis.append;

import io.caxton.server.ratis.link.Hurry;
import java.util.concurrent.TimeUnit;

/**
 * When something may leave for one follower. What a commit waits for leaves at once; the news of a
 * commit, and entries for a follower that commits do not wait for, only after a rest. Times are
 * those of {@link System#nanoTime}. One thread sends, any tells and asks.
 */
final class Pace {
  private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** In its place, for a follower that has asked to {@link Hurry}. */
  private static final long HURRIED_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** An idle link is tried so often. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Not for ever: a leader may need the state of another node to get ready. */
  private static final long REPLAY_ALONE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final long electedNanos;
  private volatile long hurriedNanos;

  /**
   * Whether the last entries were committed before this follower had them. When another one stalls,
   * this one's next answer is needed, and it is spare no more.
   */
  private volatile boolean spare;

  /** As of the sender's last look; if not, the sender looks again when the rest is over. */
  private volatile boolean rested;

  // Of the sender.
  private long sentNanos;
  private boolean catchingUp;

  Pace(long nowNanos) {
    electedNanos = nowNanos;
    hurriedNanos = nowNanos - Hurry.NANOS;
    sentNanos = nowNanos - IDLE_NANOS;
  }

  /** The sender's look; gives how long it may sleep if it finds nothing to send. */
  long look(long nowNanos) {
    long restNanos = nowNanos - hurriedNanos < Hurry.NANOS ? HURRIED_REST_NANOS : REST_NANOS;
    long leftNanos = restNanos - (nowNanos - sentNanos);
    rested = leftNanos <= 0;
    return rested ? IDLE_NANOS : leftNanos;
  }

  /**
   * @param beforeCommit the request ended before the commit index
   */
  void sent(long nowNanos, boolean beforeCommit) {
    sentNanos = nowNanos;
    catchingUp = beforeCommit;
  }

  /** The follower has all up to {@code match}, and says so when {@code committed} is known. */
  void matched(long match, long committed) {
    spare = match <= committed;
  }

  void hurry(long nowNanos) {
    hurriedNanos = nowNanos;
  }

  /** Whether new entries are worth waking the sender. */
  boolean wantsEntries() {
    return rested || !spare;
  }

  /** For the sender. */
  boolean maySendEntries() {
    return wantsEntries() || catchingUp;
  }

  boolean maySendCommit() {
    return rested;
  }

  /**
   * Whether a leader that is not ready may keep its commits to itself. After a start of all nodes
   * clients wait for its replay alone, and nodes may share a machine.
   */
  boolean mayReplayAlone(long nowNanos) {
    return nowNanos - electedNanos < REPLAY_ALONE_NANOS;
  }

  boolean isIdle(long nowNanos) {
    return nowNanos - sentNanos >= IDLE_NANOS;
  }
}
