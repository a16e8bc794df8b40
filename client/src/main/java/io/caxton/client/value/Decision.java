package io.caxton.client.value;

/** How a conflict ends. */
public sealed interface Decision {
  /**
   * One of its sides holds.
   *
   * @param number from 1; the majority's stands first
   */
  record Side(int number) implements Decision {}

  /** The field is set to this. */
  record Text(String text) implements Decision {}
}
