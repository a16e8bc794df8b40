import { checkSchema, type Schema } from "../codec.js";
import {
  FinalFailure,
  HandlerExit,
  QuotaExceeded,
  RetryAfter,
  TimeoutError,
  UnreadablePayload,
} from "../errors.js";
import { describe } from "../failures.js";
import { Latch } from "../latch.js";
import { checkInteger } from "../options.js";
import { type Duration, limit, millis, now } from "../time.js";
import { inContext } from "../trace.js";
import { calls } from "./contention.js";
import type { StepCall } from "./effect-call.js";
import type { Invocation } from "./invocation.js";
import { Dropped } from "./operations.js";
import { admit, BACKOFF_IN_WORKER_MILLIS, backOff, pause } from "./pauses.js";
import { current, type Operation, Scope } from "./scope.js";
import { endSpan, startSpan } from "./spans.js";

export const TRIES_DEFAULT = 5;
const PAUSE_MILLIS_MAX = 60_000;
const QUOTA_PAUSE_MILLIS_MAX = 600_000;

export interface StepOptions<T = unknown> {
  /** The default is 5. An effect has 1, unless it has `retryIf` or the service sent Retry-After. */
  tries?: number;
  /** The first pause between tries, which doubles up to a minute. Retry-After can extend it. */
  backoff?: Duration;
  /** Limits each try. */
  timeout?: Duration;
  /** Decides whether a failure gets another try. `isTransient` suits most HTTP and gRPC clients. */
  retryIf?: (error: unknown) => boolean;
  /** Decodes the recorded JSON, on the first pass as well as on replays. */
  returns?: Schema<T>;
}

export const STEP_OPTIONS = ["tries", "backoff", "timeout", "retryIf", "returns"];

export function asksForLater(error: unknown): error is RetryAfter | QuotaExceeded {
  return error instanceof RetryAfter || error instanceof QuotaExceeded;
}

/** What steps and effects have in common: running user code, and deciding when to run it again. */
export class Tries {
  /** The code of the last try that timed out, which may still be running. */
  straggler?: Latch;
  readonly #backoff: number;
  readonly #timeout: number;
  #attempts = 0;
  #postponed = 0;
  #rejections = 0;

  constructor(
    body: unknown,
    private readonly options: StepOptions,
    backoff: number,
  ) {
    if (typeof body !== "function")
      throw new TypeError("expected a key and a function. Pass () => work() instead of work()");
    const { retryIf } = options;
    if (retryIf !== undefined && Object.prototype.toString.call(retryIf) !== "[object Function]")
      throw new TypeError("retryIf must be a function of the error that is not async");
    checkSchema("returns", options.returns);
    checkInteger("tries", options.tries ?? 1, 1);
    this.#backoff = millis(options.backoff ?? backoff);
    this.#timeout = limit(options.timeout);
  }

  pause(failures: number, retryAfter = 0): number {
    const doubled = this.#backoff * 2 ** Math.min(failures - 1, 30);
    return Math.max(this.#backoff, Math.min(PAUSE_MILLIS_MAX, doubled), retryAfter);
  }

  isFinal(error: unknown): boolean {
    const { retryIf } = this.options;
    return error instanceof FinalFailure || (retryIf !== undefined && !retryIf(error));
  }

  /** Ends the attempt, or acts as if it had if that would interrupt other steps or effects. */
  async postpone(live: Invocation, operation: Operation, error: Error): Promise<void> {
    if (error instanceof QuotaExceeded) {
      const delay = error.asRetry().delay * 2 ** Math.min(this.#rejections++, 30);
      return pause(live, operation, Math.min(QUOTA_PAUSE_MILLIS_MAX, delay), error.message);
    }
    // The code may have paid for a call, so the attempts must limit its repeats.
    if (error instanceof UnreadablePayload) error = new RetryAfter(error.delay, error.message);
    if (live.root.running.size === 1 && !operation.scope.owner && !this.#attempts) throw error;
    const retry = error instanceof RetryAfter ? error : undefined;
    const delay = retry?.delay ?? Math.min(PAUSE_MILLIS_MAX, 200 * 2 ** this.#attempts);
    if (retry?.charged !== false) {
      if (live.grant.attempt + this.#attempts >= (await live.journal.attemptsMax()))
        throw this.#attempts ? new FinalFailure(describe(error)) : error;
      this.#attempts++;
    }
    // Only a durable pause lets a paused run leave its worker.
    const least = live.journal.paused && operation.scope.owner ? BACKOFF_IN_WORKER_MILLIS + 1 : 1;
    await backOff(
      live,
      operation,
      `${++this.#postponed}.${this.#attempts}`,
      Math.max(least, delay),
    );
  }

  /** Also finishes what `postpone` began in an earlier invocation. */
  admit(live: Invocation, operation: Operation, eager = false): Promise<void> | undefined {
    const name = !this.#postponed && live.history.postponed?.get(operation.key);
    if (!name) return admit(live, operation, eager);
    [this.#postponed, this.#attempts] = name.split(".").map(Number) as [number, number];
    operation.scope.queue.hold(operation);
    return backOff(live, operation, name, 0).then(() => admit(live, operation, eager));
  }

  /**
   * Runs one try. A "detached" one is left behind when the operation is stopped. Throws HandlerExit
   * if the attempt ended inside the try, even if the code caught that.
   */
  async once(
    live: Invocation,
    operation: Operation,
    body: (call: StepCall) => unknown,
    number: number,
    mode?: "detached" | "look-up",
  ): Promise<unknown> {
    live.checkLease();
    if (operation.stopped.done) throw new Dropped();
    operation.isTimed = this.#timeout < Infinity;
    const scope = (operation.inner = new Scope(live, operation));
    const span = startSpan(live, scope, number, mode === "look-up");
    let interruption, failure;
    const begun = now();
    calls.add(operation);
    try {
      const work = inContext(scope.trace, () => inside(live, scope, body));
      if (mode === "detached" || this.#timeout < Infinity) {
        const job = Latch.of(work);
        interruption = await this.#inTime(live, scope, job, operation.stopped);
        if (interruption && !mode) this.straggler = job;
        if (interruption instanceof Dropped) await live.finish(scope);
        if (interruption) throw interruption;
      }
      const value = await work;
      scope.succeeded = !scope.incomplete;
      if (scope.succeeded) return value;
    } catch (error) {
      if (!scope.incomplete && !operation.stopped.done) {
        failure = { error };
        throw error;
      }
    } finally {
      if (span) endSpan(span, scope, failure);
      operation.inner = undefined;
      calls.delete(operation);
      if (!scope.used) live.longestCallMillis = Math.max(live.longestCallMillis, now() - begun);
      if (mode !== "look-up" && !scope.incomplete && !scope.closed) live.output.end(scope);
      if (scope.used && !scope.closed)
        for (const each of scope.queue.open) live.scheduler.unread(each);
      scope.close(interruption);
    }
    throw operation.stopped.done ? new Dropped() : operation.scope.exit();
  }

  async #inTime(
    { journal }: Invocation,
    scope: Scope,
    job: Latch,
    stop: Latch,
  ): Promise<Error | undefined> {
    for (let left = this.#timeout; !(await job.wait(left, stop));) {
      if (stop.done) return new Dropped("the step was cancelled");
      // The time for which this try waits for the cluster does not count.
      left = scope.isIdle(true)
        ? Math.max(this.#timeout, 1000)
        : Math.max(journal.resumedAt, scope.waitedUntil) + this.#timeout - now();
      if (left <= 0 || !scope.used) return new TimeoutError(`no result within ${this.#timeout} ms`);
    }
    return undefined;
  }
}

/** Its signal is an own property, so that it can be spread. A getter in a literal would be slow. */
class Call implements StepCall {
  static readonly #signal = {
    enumerable: true,
    get(this: Call) {
      return this.#scope.signal;
    },
  };
  declare readonly signal: AbortSignal;
  readonly #scope: Scope;

  constructor(scope: Scope) {
    this.#scope = scope;
    Object.defineProperty(this, "signal", Call.#signal);
  }
}

function inside(
  live: Invocation,
  scope: Scope,
  body: (call: StepCall) => unknown,
): Promise<unknown> {
  const call = () => current.run(scope, body, new Call(scope));
  const threw = async (error: unknown) => {
    if (error instanceof HandlerExit) scope.incomplete = true;
    await live.finish(scope, true);
    throw error;
  };
  const returned = (value: unknown) => {
    // Only writes remain, so the end of the handler must not drop this result.
    if (!scope.closed && !(scope.used && scope.running.size)) scope.owner!.racing = false;
    return live.finish(scope)?.then(() => value) ?? value;
  };
  try {
    return Promise.resolve(live.guard ? live.guard(scope.owner!.key, call) : call()).then(
      returned,
      threw,
    );
  } catch (error) {
    return threw(error);
  }
}
