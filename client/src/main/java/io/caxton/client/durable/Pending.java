package io.caxton.client.durable;

import io.caxton.client.agent.OperationFailed;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.effect.Operation;
import io.caxton.v1.RecordedEffect;
import java.util.function.Function;

/**
 * Something that a run has started. Wait for it with {@link #get}, {@link DurableRun#any} or {@link
 * DurableRun#all}.
 */
public final class Pending<T> {
  final Operation entry;
  private final LiveRun run;
  private final Function<RecordedEffect, T> outcome;

  /** True for a child that cannot start before this run has ended. */
  boolean blockedByOwnKey;

  Pending(LiveRun run, Operation entry, Function<RecordedEffect, T> outcome) {
    this.run = run;
    this.entry = entry;
    this.outcome = outcome;
  }

  /** The key in the run's history, including its scopes. */
  public String key() {
    return entry.key();
  }

  /**
   * Returns the result, suspending the run until there is one. Throws the recorded failure as
   * {@link StepFailed}, {@link io.caxton.client.agent.EffectFailed}, {@link ChildFailed} or {@link
   * WaitCancelled}.
   */
  public T get() {
    requireAwaitable();
    try {
      return HandlerExit.guard(
          run,
          () -> {
            RecordedEffect settled = run.waits().await(entry);
            if (settled.getCancelled()) {
              throw new WaitCancelled(key());
            }
            T value = outcome.apply(settled);
            run.waits().handOver(entry);
            return value;
          });
    } catch (OperationFailed failed) {
      run.ending().failureRead(key());
      throw failed;
    }
  }

  /**
   * Cancels it unless it already has an outcome. An effect cannot be cancelled: trying to fails the
   * run.
   */
  public void cancel() {
    HandlerExit.guardAction(run, () -> run.waits().cancel(entry));
    blockedByOwnKey = false;
  }

  void requireAwaitable() {
    if (blockedByOwnKey) {
      throw HeldKeys.deadlock("'" + key() + "'");
    }
  }
}
