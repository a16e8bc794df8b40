package io.caxton.jepsen.bench.capacity;

/** One kind of stored work. Each step throws a {@code CommandFailure} if a result is wrong. */
interface Scenario {
  /** Stores all items. Every node is killed afterwards. */
  void fill();

  /** Consumes and verifies all items after the restart. */
  void drain();

  /** Whether the drain leaves no history behind, so that the disk space must be reclaimed. */
  default boolean deletesEverything() {
    return false;
  }
}
