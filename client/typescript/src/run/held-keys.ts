// Detects a wait for a task whose ordering key is held by the waiting run or by its callers.
import { createHash } from "node:crypto";
import { currentInvocation } from "../engine/invocation.js";
import { FinalFailure } from "../errors.js";
import type { Init, pb } from "../protocol/index.js";

// The other SDKs read and write the same label, which has space for 16 hashes.
const LABEL = "caxton/held-keys";
const HASHES_MAX = 16;

/** Returns the error of waiting for the task. With `wait`, the task inherits the held keys. */
export function findDeadlock(
  grant: pb.Grant,
  task: Init<pb.NewTask>,
  wait: boolean,
): Error | undefined {
  const held = grant.labels.find(({ key }) => key === LABEL)?.value.split(",") ?? [];
  if (grant.orderingKey) held.unshift(hash(grant));
  if (!held.length) return undefined;
  if (held.includes(hash(task))) {
    return new FinalFailure(
      `waiting for a call to '${String(task.queue)}' would deadlock, because this run or one of its callers ` +
        "holds the same key. Use run.start with { detached: true } and do not wait for it",
    );
  }
  if (wait)
    task.labels = [...(task.labels ?? []), { key: LABEL, value: held.slice(0, HASHES_MAX).join() }];
  return undefined;
}

/** Checks a call that a handler makes without its run. */
export function checkDirectCall(fleet: string, task: Init<pb.NewTask>): void {
  const live = currentInvocation();
  if (!live || live.scope().closed || live.agent.transport.settings.fleet !== fleet) return;
  const deadlock = findDeadlock(live.grant, task, true);
  if (deadlock) throw deadlock;
}

function hash({ queue = "", orderingKey = "" }): string {
  return createHash("sha256").update(`${queue} ${orderingKey}`).digest("hex").slice(0, 15);
}
