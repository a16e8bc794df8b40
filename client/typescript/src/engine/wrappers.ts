// Recognises a timeout that is built from a new promise, a timer and `then` instead of a race.
import { types } from "node:util";
import { promiseHooks } from "node:v8";
import { readStack } from "./call-sites.js";

const FRAMES_MAX = 24;

/** A timer that settles one of these is only a delay, even if it was set inside an executor. */
const withoutExecutor = new WeakSet<object>();
export const promisesByResolver = new WeakMap<object, Promise<unknown>>();

export function watchResolvers(isInHandler: () => boolean): void {
  Promise.withResolvers = new Proxy(Reflect.get(Promise, "withResolvers"), {
    apply(plain, self) {
      const made = plain.call(self);
      if (isInHandler()) {
        withoutExecutor.add(made.promise);
        promisesByResolver.set(made.resolve, made.promise).set(made.reject, made.promise);
      }
      return made;
    },
  });
}

/** Whether it looks like a function that settles a promise. */
export const isResolver = (value: unknown): boolean =>
  typeof value === "function" &&
  !types.isProxy(value) &&
  !value.name &&
  value.length === 1 &&
  String(value).endsWith("{ [native code] }");

/** A wait for a signal. */
export interface Wrapped {
  /** The executors that have read it, and have not timed out. */
  readonly readIn: Set<Executor>;
  giveUp(): void;
}

let ringing: Executor | undefined;

/** Gives up a wait for the executor whose timer is ending, unless another executor still needs it. */
export function timeOut(wait: Wrapped): void {
  if (ringing) wait.readIn.delete(ringing);
  if (!ringing || !wait.readIn.size) wait.giveUp();
}

/** One call of the function that is passed to `new Promise`. */
export class Executor {
  readonly sites = new Set<string>();
  /** The waits that it has read, and whether each was new. An older one may have other uses. */
  readonly waits = new Map<Wrapped, boolean>();
  /** The line and column of its latest statement, as one number. */
  position = 0;
}

/** Runs the callback of an executor's timer, which is a timeout if it settles a promise. */
export function ringIn(executor: Executor, callback: () => void): void {
  ringing = executor;
  try {
    if (!executor.waits.size) callback();
    else if (settlesPromise(callback))
      for (const [wait, isNew] of executor.waits)
        if (isNew) timeOut(wait);
        else wait.readIn.delete(executor);
  } finally {
    ringing = undefined;
  }
}

/** The executors and waits that a scope's code has begun since it last got an outcome. */
export class Executors {
  readonly waits = new Set<Wrapped>();
  /** The latest executor for each place that calls one. */
  readonly calls = new Map<string, Executor>();

  /** Returns the running executor, which sets a timer or reads this wait. */
  running(wait?: Wrapped): Executor | undefined {
    const [, site = "", caller] =
      /^([^]*?)at new Promise .*((?:\n.*){1,3})/.exec(readStack(FRAMES_MAX)) ?? [];
    // The delays of Node.js use a private copy of `withResolvers`.
    if (!caller || site.includes("(node:timers/promises:")) return undefined;
    let executor = this.calls.get(caller);
    const [, line, column] = /:(\d+):(\d+)\)?\s*$/.exec(site) ?? [];
    const position = Number(line) * 2 ** 32 + Number(column);
    // Only a repeated or earlier statement shows that a loop has called the same helper again.
    if (!executor || executor.sites.has(site) || position < executor.position)
      this.calls.set(caller, (executor = new Executor()));
    executor.sites.add(site);
    executor.position = position;
    wait?.readIn.add(executor);
    if (wait) executor.waits.set(wait, this.waits.has(wait));
    return executor;
  }

  clear(): void {
    if (this.waits.size) this.waits.clear();
    if (this.calls.size) this.calls.clear();
  }
}

/** Runs a callback, and returns whether it settled an earlier executor's promise. */
export function settlesPromise(callback: () => void): boolean {
  const created = new Set<unknown>();
  let settled = false;
  const stop = promiseHooks.createHook({
    init: (promise) => created.add(promise),
    settled: (promise) => (settled ||= !created.has(promise) && !withoutExecutor.has(promise)),
  }) as () => void;
  try {
    callback();
  } finally {
    stop();
  }
  return settled;
}
