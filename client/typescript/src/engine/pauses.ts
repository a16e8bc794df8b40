// The waits of a step or effect before and between its tries.
import { QuotaExceeded } from "../errors.js";
import { Latch } from "../latch.js";
import { pb } from "../protocol/index.js";
import { now } from "../time.js";
import { currentInvocation, type Invocation } from "./invocation.js";
import { RETRY } from "./keys.js";
import { Dropped } from "./operations.js";
import { Operation } from "./scope.js";

// A longer backoff is recorded as a sleep, which frees the worker and survives a crash.
export const BACKOFF_IN_WORKER_MILLIS = 5000;
const BACKOFF_IN_CHECK_MILLIS = 20;
const BACKOFF_MILLIS_MAX = 365 * 86_400_000;
const QUOTA_MILLIS_MAX = 3_600_000;

/**
 * Returns a promise unless the operation may act now. It follows what was started earlier and,
 * unless it is `eager`, the replay.
 */
export function admit(
  live: Invocation,
  operation: Operation,
  eager = false,
): Promise<void> | undefined {
  operation.scope.queue.hold(operation);
  live.scheduler.advance(operation.scope);
  check(live, operation);
  const { admitted, after } = operation;
  const gate = !eager && admitted?.done === false ? admitted : after;
  const again = () => admit(live, operation, eager);
  if (gate?.done === false) return wait(live, operation, gate).then(again);
  return live.journal.held.done
    ? undefined
    : live.holding(() => live.journal.held.wait()).then(again);
}

/** Pauses after try `number`, or finishes the pause that an earlier invocation began. */
export async function backOff(
  live: Invocation,
  operation: Operation,
  number: number | string,
  millis: number,
): Promise<void> {
  const key = operation.key + RETRY + number;
  const { exchange, operations } = live.scheduler;
  if (live.history.settled(key)) return;
  if (!live.history.entries.has(key)) {
    if (millis <= (live.probe ? BACKOFF_IN_CHECK_MILLIS : BACKOFF_IN_WORKER_MILLIS))
      return millis ? wait(live, operation, operation.stopped, millis) : undefined;
    exchange.queue({ key, sleep: { millis: Math.min(millis, BACKOFF_MILLIS_MAX) } });
  }
  const timer = new Operation(operation.scope, key, pb.EntryKind.SLEEP);
  operations.set(key, timer);
  exchange.watch(timer, 1);
  try {
    await idle(live, operation, timer.ended);
  } finally {
    if (operations.get(key) === timer) operations.delete(key);
    exchange.watch(timer, -1);
  }
}

/** Waits without recording an entry. The run can be suspended meanwhile. */
export function pause(
  live: Invocation,
  operation: Operation,
  millis: number,
  reason: string,
): Promise<void> {
  const timer = startPause(live, millis, reason);
  return idle(live, operation, timer).finally(() => timer.set());
}

function startPause({ scheduler }: Invocation, millis: number, reason: string): Latch {
  const over = new Latch();
  const entry = { reason, end: now() + millis };
  scheduler.pauses.push(entry);
  void over.wait(millis, scheduler.closed).then(() => {
    scheduler.pauses.splice(scheduler.pauses.indexOf(entry), 1);
    over.set();
  });
  return over;
}

/** Repeats a write that waits for a budget or a person. Writes in one `line` take turns. */
export async function untilAccepted(
  live: Invocation,
  operation: Operation,
  line: string,
  send: () => Promise<pb.RunResult>,
): Promise<pb.RunResult> {
  const { exchange } = live.scheduler;
  let turn;
  try {
    for (;;) {
      check(live, operation);
      const { unblocked } = exchange;
      const result = await send();
      if (!result.waitsFor) return result;
      const ahead = turn ? undefined : live.budgetLines?.get(line);
      if (!turn) (live.budgetLines ??= new Map()).set(line, (turn = new Latch()));
      exchange.blocked++;
      exchange.stale = true;
      await idle(live, operation, ahead?.done === false ? ahead : unblocked).finally(
        () => exchange.blocked--,
      );
    }
  } finally {
    turn?.set();
  }
}

/** Waits while an operator has paused the run. */
export async function untilResumed(live: Invocation, operation: Operation): Promise<void> {
  await untilAccepted(live, operation, operation.key, () =>
    live.holding(() => live.journal.send({ key: operation.key, proceed: true })),
  );
}

/** Inside a step or effect, waits for a quota, because failing would repeat its whole code. */
export async function withinQuota<T>(write: () => Promise<T>): Promise<T> {
  for (const deadline = now() + QUOTA_MILLIS_MAX; ;) {
    try {
      return await write();
    } catch (error) {
      const live = currentInvocation();
      const scope = live?.scope();
      if (
        !(error instanceof QuotaExceeded) ||
        !live ||
        !scope?.owner ||
        scope.returned ||
        now() > deadline
      )
        throw error;
      await live.until(scope, startPause(live, error.asRetry().delay, error.message));
      await live.holding(() => live.journal.held.wait());
      live.check(scope);
    }
  }
}

function idle(live: Invocation, operation: Operation, latch: Latch): Promise<void> {
  operation.waitingFor = latch;
  live.scheduler.advance();
  return wait(live, operation, latch).finally(() => (operation.waitingFor = undefined));
}

async function wait(
  live: Invocation,
  operation: Operation,
  latch: Latch,
  millis?: number,
): Promise<void> {
  await latch.wait(millis, operation.stopped, ...(operation.scope.owner ? [] : [live.ended]));
  check(live, operation);
}

function check(live: Invocation, operation: Operation): void {
  if (operation.stopped.done) throw new Dropped();
  live.check(operation.scope);
}
