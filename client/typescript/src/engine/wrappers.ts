// Recognises a timeout that is built from `new Promise`, `setTimeout` and `then` instead of a race.
import { promiseHooks } from "node:v8";
import { readStack } from "./call-sites.js";

const FRAMES_MAX = 20;

/** A timer that settles one of these is only a delay, even if it was set inside an executor. */
const withoutExecutor = new WeakSet<object>();

export function watchResolvers(): void {
  Promise.withResolvers = new Proxy(Reflect.get(Promise, "withResolvers"), {
    apply(plain, self) {
      const resolvers = plain.call(self);
      withoutExecutor.add(resolvers.promise);
      return resolvers;
    },
  });
}

/** Returns the place of the `new Promise` whose executor is running, if there is one. */
export function executorPlace(): string | undefined {
  // The delays of Node.js use a private copy of `withResolvers`.
  return /\(node:timers\/promises:|at new Promise .*\n(.*)/.exec(readStack(FRAMES_MAX))?.[1];
}

/** Runs a timer's callback, and returns whether it settled an earlier executor's promise. */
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
