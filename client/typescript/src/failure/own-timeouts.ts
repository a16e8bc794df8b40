// JavaScript has no class for a timeout, so a race with a timer often rejects with a plain Error.
import { text } from "./responses.js";

const MESSAGE = /timed?[ -]?out/i;

const recognized = new WeakSet<object>();
let isRinging = false;

/** Call this when a timer of a step or effect ends. It holds until the promises have reacted. */
export function noteRinging(): void {
  if (isRinging) return;
  isRinging = true;
  queueMicrotask(() => process.nextTick(() => (isRinging = false)));
}

/** The message alone is no evidence, because a service may also reject a call with such a text. */
export function isOwnTimeout(error: unknown): boolean {
  if (!(error instanceof Error) || !MESSAGE.test(text(error, "message"))) return false;
  if (isRinging || text(error, "stack").includes("_onTimeout")) recognized.add(error);
  return recognized.has(error);
}
