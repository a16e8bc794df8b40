package io.caxton.client.agent.failure;

/** Whether the service acted, in order of increasing doubt. */
public enum Kind {
  /** The code threw FinalFailure, which also settles earlier tries. */
  FINAL,
  /** This try did not act. */
  FAILED,
  /** Unknown if the effect has a look-up or is held for a person, and failed otherwise. */
  SUSPECT,
  /** The service may have acted. */
  UNKNOWN
}
