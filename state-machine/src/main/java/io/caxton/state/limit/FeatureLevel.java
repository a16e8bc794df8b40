package io.caxton.state.limit;

/**
 * The feature levels of the replicated state. Applying a record depends on the level in the state,
 * never on the build: so replicas of different builds give the same results. Whoever changes a
 * result, or adds a command or a stored field, adds a level, and keeps what the levels before do.
 */
public final class FeatureLevel {
  /** What a state is at that says nothing else. */
  public static final int FIRST = 1;

  /** Replicas compare their digests. */
  public static final int DIGESTS = 2;

  /** What piles up can go, and a message that nobody can handle is put aside. */
  public static final int UPKEEP = 3;

  /** Tasks and messages say which trace they belong to. */
  public static final int TRACES = 4;

  /**
   * Snapshots keep tasks that wait deep in a queue, or have ended, in files that are read late. A
   * state may be a restored one.
   */
  public static final int PACKS = 5;

  /**
   * Incidents are kept, and what is of low criticality can be made to wait. There are runs,
   * questions, groups and budgets.
   */
  public static final int INCIDENTS = 6;

  /** There are shared values and their conflicts, and what was done apart is merged. */
  public static final int APART = 7;

  /** Retries can name their delay, and tasks and budgets can follow wall-clock time. */
  public static final int TIMING = 8;

  /** Waiting work and history are stored in on-disk tables, and documents exist. */
  public static final int TABLES = 9;

  /** Runs have steps, sleeps, signals, children, cleanups and forks, and record times. */
  public static final int HISTORY = 10;

  /** Identities, tokens, the audit log, fleet quotas and fair scheduling exist. */
  public static final int TENANTS = 11;

  /** Every command has a work limit, and accepted work is neither stranded nor discarded. */
  public static final int SAFEGUARDS = 12;

  /** The highest that this build knows. */
  public static final int NEWEST = SAFEGUARDS;

  private FeatureLevel() {}

  /** As it is told by a build or a state that may not know levels yet. */
  public static int of(int told) {
    return Math.max(told, FIRST);
  }
}
