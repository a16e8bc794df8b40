// Recognises a timeout that is built from `new Promise`, `setTimeout` and `then` instead of a race.
import { promiseHooks } from "node:v8";

const FRAMES_MAX = 20;

/** Returns the place of the `new Promise` whose executor is running, if there is one. */
export function executorPlace(): string | undefined {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = FRAMES_MAX;
  const { stack } = new Error();
  Error.stackTraceLimit = limit;
  return /at new Promise .*\n(.*)/.exec(String(stack))?.[1];
}

/** Runs a timer's callback, and returns whether it settled a promise that existed before. */
export function settlesPromise(callback: () => void): boolean {
  const created = new Set<unknown>();
  let settled = false;
  const stop = promiseHooks.createHook({
    init: (promise) => created.add(promise),
    settled: (promise) => (settled ||= !created.has(promise)),
  }) as () => void;
  try {
    callback();
  } finally {
    stop();
  }
  return settled;
}
