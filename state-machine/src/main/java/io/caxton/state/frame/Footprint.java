package io.caxton.state.frame;

/** What a command stores, which decides whether a node that is short of disk or heap admits it. */
public enum Footprint {
  /**
   * Rejected in any shortage if its priority is {@link Priority#NEW_WORK}, and otherwise in none.
   */
  BY_PRIORITY,
  /** Data that stays in memory until a snapshot has it. Rejected like new work. */
  BODIES,
  /** Large data that finishes accepted work, so it is still admitted when the disk is low. */
  RESULTS,
  /** Rows that agents need in order to free memory, so they may use the heap's reserve. */
  SETUP,
  RESULTS_AND_SETUP,
  /** Little by itself, but tasks or chunks follow. Rejected when the heap is full. */
  WORK_LATER;

  public boolean isLarge() {
    return this == BODIES || this == RESULTS || this == RESULTS_AND_SETUP;
  }

  public boolean usesHeapReserve() {
    return this == SETUP || this == RESULTS_AND_SETUP;
  }
}
