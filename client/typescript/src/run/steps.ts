// Steps and recorded values, whose outcome takes one write.
import { decode, encode, type Schema } from "../codec.js";
import { FinalFailure, HandlerExit, StepFailed, WaitCancelled } from "../errors.js";
import { asError, describe, warn } from "../failures.js";
import type { Latch } from "../latch.js";
import { checkOptions } from "../options.js";
import { pb } from "../protocol/index.js";
import { now } from "../time.js";
import type { Entry } from "./history.js";
import type { Operation } from "./scope.js";
import { STEP_OPTIONS, type StepCall, type StepOptions, Tries } from "./tries.js";

const CANCELLED = "cancelled by the handler";

export class Step<T> {
  readonly #tries: Tries;
  readonly #returns?: Schema<T>;
  #count = 0;
  #failure?: string;
  #error?: Error;

  constructor(
    private readonly body: (call: StepCall) => unknown,
    options: StepOptions<T>,
    private readonly stop?: Latch,
  ) {
    checkOptions(options, STEP_OPTIONS);
    this.#tries = new Tries(body, options, 5, 500);
    this.#returns = options.returns;
  }

  readonly run = async (operation: Operation): Promise<T> => {
    const { key, live } = operation;
    const what = `the result of '${key}'`;
    let entry = live.history.settled(key);
    // A redrive resets the count of failures, which gives a failed step new tries.
    if (!entry || (entry.failure && entry.failure !== CANCELLED && !entry.failures)) {
      const begun = now();
      const result = encode(await this.#try(operation), what, false);
      const failure = this.#failure;
      // A result that no replay could decode must not be recorded.
      if (this.#returns && !failure) await decode(result, this.#returns, what);
      entry = await record(operation, {
        result: failure ? undefined : result,
        failure,
        tries: this.#count,
        durationMillis: now() - begun,
      });
    }
    if (entry.failure === CANCELLED) throw new WaitCancelled(key, CANCELLED);
    if (entry.failure) throw new StepFailed(key, entry.failure, this.#error);
    return decode(entry.result, this.#returns, what);
  };

  #stopped(): boolean {
    return this.stop?.done ?? false;
  }

  async #try(operation: Operation): Promise<unknown> {
    while (!this.#stopped()) {
      operation.scope.check();
      this.#count++;
      try {
        return await this.#tries.once(operation, this.body, this.stop);
      } catch (error) {
        if (this.#stopped()) break;
        if (error instanceof HandlerExit) throw error;
        operation.scope.check();
        warn(`step '${operation.key}' failed on try ${this.#count}: ${describe(error)}`);
        if (error instanceof FinalFailure || this.#count >= this.#tries.max) {
          this.#error = asError(error);
          this.#failure = describe(error);
          return undefined;
        }
      }
      await operation.ended.wait(
        this.#tries.pause(this.#count),
        operation.live.ended,
        this.stop ?? operation.ended,
      );
    }
    this.#failure = CANCELLED;
    return undefined;
  }
}

/** Returns the cluster's outcome, which is an earlier one if the key was already recorded. */
export async function record(
  { key, live, scope }: Operation,
  step: Partial<pb.RecordStep>,
): Promise<Entry> {
  if (scope.closed) throw scope.exit();
  const entry = (await live.send({ key, step })).effect;
  // The response to a new record omits what the request already said.
  if (!entry.key) {
    entry.kind = step.value ? pb.EntryKind.VALUE : pb.EntryKind.STEP;
    entry.truncated = false;
    entry.result = step.result ?? entry.result;
    entry.failure = step.failure ?? "";
    entry.failures = step.failure ? 1 : 0;
  }
  return live.history.accept(key, entry);
}
