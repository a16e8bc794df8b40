package io.caxton.client.agent.effect;

import io.caxton.client.trace.TracedRun;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** What an agent offers an invocation. The defaults are those of a message handler. */
@FunctionalInterface
public interface Host {
  /** Whether the handler was told to stop. */
  boolean isStopped();

  /** Stops the handler if a pause of the process has outlasted the agent's lease. */
  default void checkLease() {}

  /** The task's attempt, from 1. */
  default int attempt() {
    return 1;
  }

  /** Empty if the handler cannot stay in memory while its run is suspended. */
  default OptionalInt cacheSize() {
    return OptionalInt.empty();
  }

  /** Whether a wait unwinds the handler only because its worker is stopping. */
  default boolean hasCache() {
    return false;
  }

  /** Whether the cluster reports changes of the run to this agent. */
  default boolean isNotified() {
    return false;
  }

  /**
   * Keeps the suspended handler, and returns after calling {@link Scheduler#resumed} or {@link
   * Scheduler#evict}.
   */
  default void park(Pin pin) {}

  /** If not, a run with a call in progress keeps its grant, which slows the intake. */
  default boolean hasRoomForCall() {
    return true;
  }

  /** The units of the task's spending caps. */
  default List<String> cappedUnits() {
    return List.of();
  }

  /** Whether the run will probably find a free slot after a short wait. */
  default boolean expectsSlot() {
    return false;
  }

  /** The suspended handler needs a grant again. This must not block. */
  default void wanted() {}

  /** How long the handler can still count on. Empty unless the agent is draining. */
  default OptionalLong graceLeftMillis() {
    return OptionalLong.empty();
  }

  default TracedRun traced() {
    return TracedRun.NONE;
  }
}
