package io.caxton.server.ratis.leader;

/**
 * Tells a leader whose disk is slower than those of the others: they have entries on theirs before
 * it has, look after look. A hiccup is forgotten with the entries that come in time.
 */
final class DiskLag {
  private static final int SCORE_MAX = 100;
  private static final int LONG_BEHIND = 3;
  private static final int IN_TIME = -3;

  /** One that is made leader again stays for five minutes: the others may be worse off. */
  private static final int CALM_LOOKS = 3_000;

  private int calmLooks;
  private long flushedBefore;
  private boolean behindBefore;
  private int score;

  /**
   * Every 100 ms; true, once, when the disk is too slow.
   *
   * @param behind whether enough others have more than this node has flushed
   */
  boolean look(long flushedIndex, boolean behind) {
    if (calmLooks > 0) {
      calmLooks--;
      return false;
    }
    boolean moved = flushedIndex != flushedBefore;
    if (behind) {
      score += behindBefore && !moved ? LONG_BEHIND : 1;
    } else if (moved) {
      score = Math.max(0, score + IN_TIME);
    }
    flushedBefore = flushedIndex;
    behindBefore = behind;
    boolean slow = score >= SCORE_MAX;
    if (slow) {
      calmLooks = CALM_LOOKS;
      score = 0;
    }
    return slow;
  }
}
