package io.caxton.client.agent.effect;

import io.caxton.v1.RecordedEffect;
import java.util.concurrent.CompletableFuture;

/** An entry that the handler has started and can wait for. */
public sealed interface StartedEntry {
  /** The key as it is recorded. */
  String key();

  /** A sleep, signal, child, question or cleanup, which the cluster settles. */
  record Remote(String key) implements StartedEntry {}

  /**
   * A step or effect that runs in this process.
   *
   * @param cancel stops a step and records that it was cancelled
   * @param enterRace lets the handler end without waiting for a step
   */
  record Local(
      String key, CompletableFuture<RecordedEffect> outcome, Runnable cancel, Runnable enterRace)
      implements StartedEntry {}
}
