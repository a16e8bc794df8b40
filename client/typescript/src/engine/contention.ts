// Tells a branch that queues behind other runs from one that a code change has removed.
import { now } from "../time.js";

const QUIET_MILLIS = 5000;
const SAME_KEY_MILLIS_MAX = 600_000;
const OTHER_KEY_MILLIS_MAX = 60_000;
const WATCHED_MAX = 10_000;
const LAG_MILLIS_MIN = 1000;

/** The steps and effects whose code is running in this process. */
export const calls = new Set<{
  key: string;
  origin: { lagMillis: number };
  scope: { invocation: { history: object } };
}>();
const begunAt = new Map<string, number>();
let laggedAt = -Infinity;

export const nameOf = (key: string) => key.replace(/\d+/g, "");

export function watch(key: string): void {
  if (begunAt.size > WATCHED_MAX) begunAt.clear();
  if (!begunAt.has(nameOf(key))) begunAt.set(nameOf(key), -Infinity);
}

export function noteBegun(key: string, lagged: boolean): void {
  if (!begunAt.size) return;
  if (lagged) laggedAt = now();
  if (begunAt.has(nameOf(key))) begunAt.set(nameOf(key), now());
}

/** Whether any operation has passed a limiter lately. This is weak evidence, so it expires. */
export function isBusy(waited: number): boolean {
  for (const { origin } of calls) if (origin.lagMillis > LAG_MILLIS_MIN) laggedAt = now();
  return waited < OTHER_KEY_MILLIS_MAX && laggedAt > now() - Math.min(waited, QUIET_MILLIS);
}

/** Whether other runs are passing a limiter at which the watched operation may wait. */
export function isQueued(key: string, history: object, waited: number): boolean {
  const name = nameOf(key);
  const recently = now() - Math.min(waited, QUIET_MILLIS);
  if (waited > SAME_KEY_MILLIS_MAX) return false;
  if (isBusy(waited)) return true;
  if (begunAt.get(name)! > recently) return true;
  for (const call of calls) {
    if (call.scope.invocation.history === history || nameOf(call.key) !== name) continue;
    begunAt.set(name, now());
    return true;
  }
  return false;
}

/** The same for a step's first operation, which may instead wait for the step's own I/O. */
export function isQueuedFirst(key: string, waited: number): boolean {
  // The keys of the enclosing steps often contain ids.
  const own = (each: string) => nameOf(each.slice(each.lastIndexOf("/") + 1));
  if ([...calls].some((call) => own(call.key) === own(key) && !key.startsWith(`${call.key}/`)))
    begunAt.set(nameOf(key), now());
  const recently = now() - Math.min(waited, QUIET_MILLIS);
  return waited < OTHER_KEY_MILLIS_MAX && begunAt.get(nameOf(key))! > recently;
}
