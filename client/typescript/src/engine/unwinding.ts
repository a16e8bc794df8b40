// An agent's tool outlives its attempt, and would record what the unwinding handler changes.
import { Latch } from "../latch.js";
import { type Operation, outside, type Scope } from "./scope.js";

// A branch may hold a lock that another branch's tool needs.
const BRANCH_MILLIS = 60_000;
const LOOK_MILLIS = 100;

/** The effects that record changes to the handler's data, and the calls around them. */
const tools = new WeakSet<Operation>();
const waits = new WeakMap<Scope, Latch>();

export function markTool(effect?: Operation): void {
  for (let each = effect; each; each = each.scope.owner) tools.add(each);
}

/** Calls `unwind` when the scope's tools have ended, or all of its calls wait for the cluster. */
export function afterTools(scope: Scope, unwind: () => void, awaited?: Operation): void {
  if (!runningTool(scope)) return unwind();
  outside(() => {
    if (waits.get(scope)?.done !== false) waits.set(scope, Latch.of(waitForTools(scope)));
    const calm = waits.get(scope)!;
    const own = awaited && tools.has(awaited) && calm.wait(Infinity, awaited.ended);
    void calm
      .wait(BRANCH_MILLIS)
      .then(() => own)
      .then(unwind);
  });
}

async function waitForTools(scope: Scope): Promise<void> {
  for (let tool; (tool = runningTool(scope));) await tool.ended.wait(LOOK_MILLIS);
}

function runningTool(scope: Scope): Operation | undefined {
  const running = scope.closed ? [] : [...scope.running];
  const tool = running.find((each) => tools.has(each));
  return tool && running.some((each) => !each.isIdle(true)) ? tool : undefined;
}
