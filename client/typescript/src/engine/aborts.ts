// Tells an abort that the handler repeats in every pass from the timeout of one call.
import { now } from "../time.js";
import { current, type Operation } from "./scope.js";

const PROMPT_MILLIS = 250;

const deliberateReasons = new WeakSet<object>();
/** When the code of a try last aborted a signal itself. */
const ownAborts = new WeakMap<Operation, number>();

export function watchAborts(): void {
  const { prototype } = AbortController;
  prototype.abort = new Proxy(Reflect.get(prototype, "abort"), {
    apply(plain, self: AbortController, [reason]) {
      const scope = self.signal.aborted ? undefined : current.getStore();
      plain.call(self, reason);
      if (scope?.owner) ownAborts.set(scope.owner, now());
      if (!scope?.used || !(scope.delivering || isRecent(scope.racedAt))) return;
      scope.abortedAt = now();
      deliberateReasons.add(Object(self.signal.reason) as object);
    },
  });
}

/** Returns "stale" if the try that began then had a signal that was already aborted. */
export function abortOf(
  error: Error,
  operation: Operation,
  begun: number,
): "deliberate" | "stale" | undefined {
  const { abortedAt } = operation.scope;
  const reason = [error, error.cause].find((each) => each instanceof DOMException);
  if (!reason && !/Abort|Canceled/.test(error.name + error.constructor.name)) return undefined;
  // Some clients do not pass on the signal's reason, but they report an abort at once.
  const prompt = isRecent(Math.max(begun, abortedAt)) && !isRecent(ownAborts.get(operation) ?? 0);
  const deliberate =
    (reason && deliberateReasons.has(reason)) || (reason?.name !== "TimeoutError" && prompt);
  if (abortedAt && deliberate) return "deliberate";
  return isRecent(begun) ? "stale" : undefined;
}

function isRecent(time: number): boolean {
  return time > 0 && now() - time < PROMPT_MILLIS;
}
