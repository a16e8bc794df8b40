// Recognises a timeout that is built from a new promise, a timer and `then` instead of a race.
import { promiseHooks } from "node:v8";
import { readStack } from "./call-sites.js";

const FRAMES_MAX = 20;
// The lines before it are the title, `readStack`, `frames`, the proxy and the proxy's caller.
const CALLER_FRAME = 5;

const frames = () => readStack(FRAMES_MAX).split("\n");

/** A timer that settles one of these is only a delay, even if it was set inside an executor. */
const withoutExecutor = new WeakSet<object>();

const byResolver = new WeakMap<object, Promise<unknown>>();
/** The promises that running functions have created, by the place from which each was called. */
const byCaller = new Map<string, Promise<unknown>>();

export function watchResolvers(usesSignals: () => boolean): void {
  Promise.withResolvers = new Proxy(Reflect.get(Promise, "withResolvers"), {
    apply(plain, self) {
      const resolvers = plain.call(self);
      withoutExecutor.add(resolvers.promise);
      byResolver.set(resolvers.resolve, resolvers.promise);
      const caller = usesSignals() && frames()[CALLER_FRAME];
      // A function that continues after an `await` has no caller.
      if (!caller || /at async |\bnode:/.test(caller)) return resolvers;
      if (byCaller.set(caller, resolvers.promise).size === 1)
        void Promise.resolve().then(() => byCaller.clear());
      return resolvers;
    },
  });
}

/** Returns the promise from `withResolvers` that this function resolves. */
export function resolvedBy(callback: object): Promise<unknown> | undefined {
  return byResolver.get(callback);
}

/** Call this when a wait begins. The result finds the promise of a helper that was called later. */
export function findHelpers(): () => Promise<unknown> | undefined {
  const begun = frames();
  return () => {
    const stack = byCaller.size ? frames() : [];
    return [...byCaller].findLast(([call]) => stack.includes(call) && !begun.includes(call))?.[1];
  };
}

export function isBuiltIn(callback: (value: unknown) => unknown): boolean {
  return !callback.name && Function.prototype.toString.call(callback).endsWith("[native code] }");
}

/** `finally` and the combinators pass `then` built-in functions that are no resolvers. */
export function isInPromiseMethod(): boolean {
  return /at Promise\.\w+ \(<anonymous>/.test(readStack(FRAMES_MAX).split("at new Promise")[0]!);
}

/** Returns the place of the `new Promise` whose executor is running, if there is one. */
export function executorPlace(): string | undefined {
  // The delays of Node.js use a private copy of `withResolvers`.
  return /\(node:timers\/promises:|at new Promise .*\n(.*)/.exec(readStack(FRAMES_MAX))?.[1];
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
