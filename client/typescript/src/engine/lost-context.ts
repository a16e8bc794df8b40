// Rejects a program whose own queue runs a job in the async context of another job.
import { FinalFailure, HandlerExit } from "../errors.js";
import type { History } from "./history.js";
import type { Operation } from "./scope.js";

const ADVICE =
  "If a queue or an event emitter calls your function, pass AsyncResource.bind(fn) to it";

/** Ends a branch that a step left behind. It reaches the handler only if the branch was the handler's. */
export class StrayOperation extends HandlerExit {
  constructor(key: string) {
    super(`'${key}' began in the async context of a step or effect that has returned. ${ADVICE}`);
  }
}

/** Throws if an earlier pass seems to have made this new effect's call under another key. */
export async function checkNotMoved(
  history: History,
  operation: Operation,
  isOpen: (key: string) => boolean,
): Promise<void> {
  const { key, scope } = operation;
  const other = (history.effectsByName.get(key.slice(scope.prefix.length)) ?? []).find((entry) => {
    const enclosing = entry.key.slice(0, Math.max(0, entry.origin.scopeLength - 1));
    if (scope.owner || !enclosing) return !enclosing;
    return history.settled(enclosing) && (operation.lostContext || isOpen(enclosing));
  });
  if (!other) return;
  // The rest of the replay may still begin the other effect.
  for (let { owner } = scope; owner; { owner } = owner.scope)
    await owner.admitted?.wait(Infinity, operation.stopped);
  if (history.reached.has(other.key) || operation.stopped.done) return;
  throw new FinalFailure(
    `effect '${key}' may repeat '${other.key}', which began in another async context. ${ADVICE}. ` +
      "If they are different calls, give them different keys",
  );
}
