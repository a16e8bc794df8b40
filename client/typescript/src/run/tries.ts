import { checkSchema, type Schema } from "../codec.js";
import { HandlerExit, QuotaExceeded, RetryAfter, TimeoutError } from "../errors.js";
import { Latch } from "../latch.js";
import { checkInteger } from "../options.js";
import { type Duration, limit, millis } from "../time.js";
import { current, type Operation, Scope } from "./scope.js";

const PAUSE_MILLIS_MAX = 60_000;

export interface StepOptions<T = unknown> {
  /** The default is 5 for a step and 1 for an effect. */
  tries?: number;
  /** The first pause between tries, which doubles up to a minute. */
  backoff?: Duration;
  /** Limits each try. */
  timeout?: Duration;
  /** Decodes the recorded JSON, on the first pass as well as on replays. */
  returns?: Schema<T>;
}

export const STEP_OPTIONS = ["tries", "backoff", "timeout", "returns"];

export interface StepCall {
  /** Aborts when this try's result is no longer wanted. */
  readonly signal: AbortSignal;
}

/** What steps and effects have in common: running one try of user code. */
export class Tries {
  readonly max: number;
  readonly #backoff: number;
  readonly #timeout: number;

  constructor(body: unknown, options: StepOptions, tries: number, backoff: number) {
    if (typeof body !== "function")
      throw new TypeError("expected a key and a function. Pass () => work() instead of work()");
    checkSchema("returns", options.returns);
    this.max = checkInteger("tries", options.tries ?? tries, 1);
    this.#backoff = millis(options.backoff ?? backoff);
    this.#timeout = limit(options.timeout);
  }

  pause(failures: number): number {
    return Math.min(PAUSE_MILLIS_MAX, this.#backoff * 2 ** Math.min(failures - 1, 30));
  }

  /** Throws HandlerExit if the attempt ended inside the try, even if the code caught that. */
  async once(
    operation: Operation,
    body: (call: StepCall) => unknown,
    stop?: Latch,
  ): Promise<unknown> {
    operation.inner?.takeBackOutput();
    const scope = (operation.inner = new Scope(operation.live, operation));
    let interruption;
    try {
      const work = inside(scope, body);
      if (
        (stop || this.#timeout < Infinity) &&
        !(await Latch.of(work).wait(this.#timeout, operation.ended, stop ?? operation.ended))
      ) {
        interruption = stop?.done
          ? new HandlerExit("the step was cancelled")
          : new TimeoutError(`no result within ${this.#timeout} ms`);
        throw interruption;
      }
      const value = await work;
      if (!scope.incomplete) return value;
    } catch (error) {
      if (error instanceof RetryAfter) scope.fail(error);
      if (error instanceof QuotaExceeded) scope.fail(error.asRetry());
      if (!scope.incomplete) throw error;
    } finally {
      scope.close(interruption);
    }
    throw operation.scope.exit();
  }
}

async function inside(scope: Scope, body: (call: StepCall) => unknown): Promise<unknown> {
  try {
    return await current.run(scope, body, {
      get signal() {
        return scope.signal;
      },
    });
  } catch (error) {
    if (error instanceof HandlerExit) scope.incomplete = true;
    throw error;
  } finally {
    const running = scope.finish();
    if (running) await running;
  }
}
