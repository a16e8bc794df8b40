package io.caxton.client.agent.life;

/** One epoch of an agent: from its registration until it is closed or over. */
public interface Life {
  AgentLife agent();

  /** Takes nothing new and finishes what it holds. */
  void drain();

  /** Lets handlers finish within the grace, gives back what is left, and leaves the registry. */
  void close();

  /** The epoch is over: what still works for it has to stop. */
  void abandon();

  /** No epoch follows this one; may be called twice. */
  default void last() {}

  /** Whether the thread runs a handler of it: that one cannot wait for its own end. */
  boolean isHandledBy(Thread thread);
}
