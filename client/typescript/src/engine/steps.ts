// Steps and recorded values, whose outcome takes one write.
import { FinalFailure, HandlerExit, StepFailed, WaitCancelled } from "../errors.js";
import { classify, record } from "../failure/index.js";
import { describe, warn } from "../failures.js";
import { checkOptions } from "../options.js";
import { EMPTY, pb } from "../protocol/index.js";
import { now } from "../time.js";
import type { StepCall } from "./effect-call.js";
import type { Entry } from "./history.js";
import type { Invocation } from "./invocation.js";
import { Dropped } from "./operations.js";
import { admit, backOff, untilResumed } from "./pauses.js";
import { failed, ResultType, type Stored, UNUSABLE, write } from "./results.js";
import type { Operation } from "./scope.js";
import { asksForLater, STEP_OPTIONS, type StepOptions, Tries, TRIES_DEFAULT } from "./tries.js";
import { unreadInside } from "./unread.js";

const CANCELLED = "cancelled by the handler";

export class Step {
  readonly #tries: Tries;
  #count = 0;

  /** A `started` step comes from `startStep`, so the handler can cancel it. */
  constructor(
    private readonly body: (call: StepCall) => unknown,
    private readonly options: StepOptions,
    private readonly started: boolean,
  ) {
    checkOptions(options, STEP_OPTIONS);
    this.#tries = new Tries(body, options, 500);
  }

  readonly run = async (live: Invocation, operation: Operation): Promise<unknown> => {
    const { key, scope } = operation;
    const type = new ResultType(key, this.options.returns);
    let entry = live.history.settled(key);
    // A redrive resets the count of failures, which gives a failed step new tries.
    if (
      !entry ||
      (entry.state === pb.EffectState.FAILED && entry.failure !== CANCELLED && !entry.failures)
    ) {
      const begun = now();
      let stored: Stored = { result: EMPTY, failure: CANCELLED };
      try {
        stored = await this.#produce(live, operation, type, entry);
      } catch (error) {
        if (!(error instanceof Dropped) || !this.started || scope.returned || scope.closed)
          throw error;
      }
      const { result, failure, value } = stored;
      const step = { result, failure, tries: this.#count, durationMillis: now() - begun };
      // Only the end of the replay shows whether changed code has inserted this step.
      if (operation.admitted)
        await operation.admitted.wait(Infinity, operation.stopped, live.ended);
      if (scope.closed && !live.ended.done) throw new Dropped();
      await write(live, operation, { step });
      entry = live.history.known(key);
      if (!entry.failure && entry.result === result) return value;
    }
    if (entry.failure === CANCELLED) throw new WaitCancelled(key, CANCELLED);
    if (entry.failure.startsWith(UNUSABLE))
      throw new FinalFailure(`${entry.failure}. Correct the handler, and resume the run`);
    if (entry.failure) throw failed(StepFailed, entry);
    return type.decode(entry.result);
  };

  async #produce(
    live: Invocation,
    operation: Operation,
    type: ResultType,
    earlier?: Entry,
  ): Promise<Stored> {
    const tries = this.#tries;
    const redriven = earlier?.tries ?? 0;
    operation.scope.queue.hold(operation);
    const kept = earlier?.failure.startsWith(UNUSABLE) && (await type.reuse(earlier.result));
    if (kept && !kept.failure) return kept;
    this.#count = Math.max(0, (live.history.pausedTries?.get(operation.key) ?? 0) - redriven);
    for (let pause = 0; ;) {
      if (this.#count) await backOff(live, operation, redriven + this.#count, pause);
      // A step that nothing can cancel starts immediately, before its captured variables change.
      const admission = tries.admit(
        live,
        operation,
        !this.started && !operation.scope.queue.marker,
      );
      if (admission) await admission;
      // An eviction would lose the count of tries, so only the first one waits.
      if (live.journal.paused && !operation.scope.owner && !this.#count)
        await untilResumed(live, operation);
      live.checkTimeFor(operation);
      try {
        const value = await tries.once(
          live,
          operation,
          this.body,
          redriven + this.#count + 1,
          this.started || operation.scope.owner ? "detached" : undefined,
        );
        this.#count++;
        return type.store(value);
      } catch (error) {
        if (error instanceof HandlerExit) throw error;
        if (asksForLater(error)) {
          await tries.postpone(live, operation, error);
          pause = 0;
          continue;
        }
        warn(`step '${operation.key}' failed on try ${++this.#count}: ${describe(error)}`);
        if (this.#count >= (this.options.tries ?? TRIES_DEFAULT) || tries.isFinal(error))
          return {
            failure: describe(error),
            result: record(error, unreadInside(live, operation.key)),
          };
        pause = tries.pause(this.#count, classify(error).retryAfter);
      }
    }
  }
}

export async function value(
  live: Invocation,
  operation: Operation,
  fresh: () => string | number,
): Promise<Entry> {
  if (live.history.entries.get(operation.key)?.state !== pb.EffectState.DONE) {
    await admit(live, operation);
    await write(live, operation, { step: { value: true, result: Buffer.from(String(fresh())) } });
  }
  return live.history.known(operation.key);
}
