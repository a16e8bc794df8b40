package io.caxton.client.durable;

/** Handles one call of a {@link KeyedMethod}, under the replay rules of {@link DurableRun}. */
@FunctionalInterface
public interface KeyedHandler<S, I, O> {
  /**
   * Returns the result, which is committed atomically with the state. If the handler throws, the
   * state is unchanged.
   */
  O handle(DurableRun run, KeyedState<S> state, I input) throws Exception;
}
