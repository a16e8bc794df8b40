// Tells an abort that the handler repeats in every pass from the timeout of one call.
import { now } from "../time.js";
import { current, type Scope } from "./scope.js";

// Clients report an abort at once, but most of them do not say which signal caused it.
const PROMPT_MILLIS = 250;

export function watchAborts(): void {
  const { prototype } = AbortController;
  prototype.abort = new Proxy(Reflect.get(prototype, "abort"), {
    apply(plain, self, [reason]) {
      const scope = current.getStore();
      if (scope?.used && (scope.delivering || isRecent(scope.racedAt))) scope.abortedAt = now();
      plain.call(self, reason);
    },
  });
}

/** Returns "stale" if the try that began then had a signal that was already aborted. */
export function abortOf(
  error: Error,
  scope: Scope,
  begun: number,
): "deliberate" | "stale" | undefined {
  const timedOut = [error, error.cause].some(
    (each) => each instanceof DOMException && each.name === "TimeoutError",
  );
  if (!timedOut && !/Abort|Canceled/.test(error.name + error.constructor.name)) return undefined;
  if (!timedOut && scope.abortedAt && isRecent(Math.max(begun, scope.abortedAt)))
    return "deliberate";
  return isRecent(begun) ? "stale" : undefined;
}

function isRecent(time: number): boolean {
  return time > 0 && now() - time < PROMPT_MILLIS;
}
