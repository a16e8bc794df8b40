// Recognises a timeout that is built from `new Promise`, `setTimeout` and `then` instead of a race.
import { promiseHooks } from "node:v8";
import { readStack } from "./call-sites.js";

const FRAMES_MAX = 20;

/** Returns the place of the `new Promise` whose executor is running, if there is one. */
export function executorPlace(): string | undefined {
  return /at new Promise .*\n(.*)/.exec(readStack(FRAMES_MAX))?.[1];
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
