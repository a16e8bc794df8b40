package io.caxton.client.durable;

/**
 * Receives the text that a run writes with {@link DurableRun#say}. Calls come one at a time and may
 * block.
 */
@FunctionalInterface
public interface OutputListener {
  /** Receives new text. Text that a replay merely repeats is not delivered again. */
  void onText(String text);

  /**
   * Called when a retry has replaced delivered text, with the part of the output that remains
   * valid.
   */
  default void onRewind(String retained) {}
}
