// Starts operations, and lets the handler's code wait for their outcomes.
import {
  EffectUnknown,
  FinalFailure,
  HandlerExit,
  InvalidArgument,
  OperationFailed,
} from "../errors.js";
import { asError } from "../failures.js";
import { handled } from "../latch.js";
import { pb } from "../protocol/index.js";
import { doubtOf } from "./doubt.js";
import { hasReason } from "../transport/status.js";
import type { Entry } from "./history.js";
import type { Invocation } from "./invocation.js";
import type { Item } from "./journal.js";
import { ABORTED } from "./keys.js";
import { findLostSignal, localCalls, watchSignal } from "./races.js";
import { containRejections } from "./rejections.js";
import { current, type Operation, type Scope, type Waiter } from "./scope.js";
import { afterTools } from "./unwinding.js";

/** The operation ends without an outcome, because nothing would read it. */
export class Dropped extends HandlerExit {}

/** The only unknown outcome that a handler observes, because no repeat could settle it. */
export class Aborted extends EffectUnknown {}

export type Work = (live: Invocation, operation: Operation) => Promise<unknown>;

/** Without an item, the entry exists. Waiting for the write would differ from a replay. */
export function startRemote(
  live: Invocation,
  operation: Operation,
  item?: Item,
  promised = false,
): void {
  const { key, origin } = operation;
  const entry = live.history.settled(key);
  if (item) live.scheduler.exchange.queue({ ...item, key, origin }, promised);
  else if (entry) live.scheduler.settle(operation, entry);
  live.scheduler.advance();
}

export function startLocal(live: Invocation, operation: Operation, work: Work): Operation {
  const entry = outcomeOf(live, operation);
  operation.scope.running.add(operation);
  operation.after = live.scheduler.exchange.promised;
  if (entry) live.scheduler.settle(operation, entry);
  void current.run(undefined, perform, live, operation, work);
  return operation;
}

function outcomeOf({ history }: Invocation, { key, kind }: Operation): Entry | undefined {
  const aborted = kind === pb.EntryKind.EFFECT ? history.settled(key + ABORTED) : undefined;
  return aborted ?? history.settled(key);
}

function isOutcome(error: unknown): error is Error {
  return error instanceof OperationFailed || error instanceof Aborted;
}

/** Lets a handler continue only from a recorded outcome, because a replay has no other. */
async function perform(live: Invocation, operation: Operation, work: Work): Promise<void> {
  const { scope, key } = operation;
  try {
    operation.value = await work(live, operation);
    operation.ready = true;
  } catch (error) {
    if (isOutcome(error) && outcomeOf(live, operation)) {
      operation.failure = error;
      operation.ready = true;
    } else if (error instanceof InvalidArgument) {
      live.fail(new FinalFailure(`'${key}' was rejected: ${error.message}`), scope);
    } else if (hasReason(error, "CAP_REACHED")) {
      const advice =
        "To continue, raise the limit with 'caxton run cap' and then use 'caxton run resume'.";
      live.fail(new FinalFailure(`${asError(error).message}. ${advice}`), scope);
    } else if (!(error instanceof (scope.returned && !scope.owner ? HandlerExit : Dropped)))
      live.fail(asError(error), scope);
  }
  scope.running.delete(operation);
  if (operation.ready) live.scheduler.settle(operation, outcomeOf(live, operation)!);
  else scope.queue.remove(operation);
  operation.ended.set();
  live.scheduler.advance(scope);
}

/** Returns a promise that the delivery itself settles, so every pass takes the same microtasks. */
export function observe<T>(live: Invocation, operation: Operation, reads = true): Promise<T> {
  const scope = live.scope();
  if (scope.returned) throw new HandlerExit("the handler or step has returned");
  live.check(scope);
  if (!operation.delivered && operation.scope.closed)
    throw live.fail(
      new FinalFailure(`'${operation.key}' was started inside a step or effect that has ended`),
    );
  const lost = operation.signal && findLostSignal(scope, operation);
  if (lost) throw live.fail(lost);
  return new Observer<T>(live, scope, operation, reads).promise;
}

class Observer<T> implements Waiter {
  readonly turn: number;
  #resolve!: (value: T) => void;
  #reject!: (error: Error) => void;
  #watching = false;
  readonly promise = new Promise<T>((resolve, reject) => {
    this.#resolve = resolve;
    this.#reject = reject;
  });

  constructor(
    private readonly live: Invocation,
    private readonly scope: Scope,
    readonly operation: Operation,
    private readonly reads: boolean,
  ) {
    const { scheduler } = live;
    this.turn = scheduler.activity.turn;
    scope.waiters.add(this);
    if (operation.delivered) {
      this.wake();
      return;
    }
    operation.racing = operation.abandoned = false;
    operation.waiters.push(this);
    this.#watch(!operation.isLocal);
    scheduler.advance();
    if (operation.isLocal) localCalls.set(this.promise, operation);
    if (!operation.signal) return;
    operation.signal.turn = this.turn;
    watchSignal(scope, operation, this.promise, (lost) => {
      if (!scope.waiters.has(this)) return;
      this.#watch(!lost);
      operation.abandoned = !scheduler.exchange.watched.has(operation) && !operation.contests;
    });
  }

  wake(): void {
    const { scope, operation } = this;
    if (!scope.waiters.delete(this)) return;
    this.#watch(false);
    const { delivered, failure } = operation;
    if (delivered && !(failure && this.reads)) return this.#resolve(operation.value as T);
    if (delivered && !this.live.failuresRead?.has(operation.key))
      (this.live.failuresRead ??= new Map()).set(operation.key, operation.scope.queue.position);
    // Libraries such as signal-exit put back the `process.emit` that they found when they loaded.
    containRejections();
    void handled(this.promise);
    if (delivered && failure) {
      const fatal = isOutcome(failure)
        ? doubtOf(scope, this.live.history.settled(operation.key), failure)
        : failure;
      this.#reject(fatal ? this.live.fail(fatal, scope) : failure);
    } else if (scope.returned) this.#reject(new HandlerExit("the handler or step has returned"));
    else {
      const exit = scope.exit();
      afterTools(scope, () => this.#reject(exit), operation);
    }
  }

  #watch(watching: boolean): void {
    if (this.#watching === watching) return;
    this.#watching = watching;
    this.scope.restartTimeouts();
    this.live.scheduler.exchange.watch(this.operation, watching ? 1 : -1);
    this.live.scheduler.advance();
  }
}
