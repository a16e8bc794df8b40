package io.caxton.client.agent.effect;

/** What a suspended handler has besides its history. */
public enum Pin {
  NOTHING,
  /** A thread that may be behind a lock or a timer. Evicting it costs later replays. */
  BRANCH,
  /** A step or effect in progress. Evicting it repeats a call. */
  CALL
}
