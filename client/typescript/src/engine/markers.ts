// Version markers that new code has put where a concurrent run had already been.
// Such a marker must not delay its branch, or another branch could overtake it.
import type { Exchange } from "./exchange.js";
import { isPassedMarker } from "./history.js";
import type { Scope } from "./scope.js";

export function recordPassed(exchange: Exchange, key: string, insertedAt: number): void {
  // The entry counts as nested, so it has no place in the order.
  const origin = { turn: 1, scopeLength: key.length, insertedAt };
  exchange.queue({ key, origin, step: { value: true, result: Buffer.from("0") } }, true);
}

/** After the first such marker, further ones need no replay to find them. */
export function isPassed(exchange: Exchange, scope: Scope, key: string): boolean {
  const { entries, changedAt } = scope.invocation.history;
  const entry = entries.get(key);
  if (entry) return isPassedMarker(entry);
  const passed = !scope.owner && scope.queue.missingTurn <= changedAt;
  if (passed) recordPassed(exchange, key, changedAt);
  return passed;
}
