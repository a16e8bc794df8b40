// Joins of several operations, and the values that arrive from outside a run.
import { createHash } from "node:crypto";
import { decode, type Schema, withGeneratedDefaults } from "../codec.js";
import { pb } from "../protocol/index.js";
import type { Invocation } from "./invocation.js";
import { startRemote } from "./operations.js";
import { write } from "./results.js";
import { Operation } from "./scope.js";

/** The cluster decides among its own entries and the local ones that have finished. */
export function race(live: Invocation, operation: Operation, members: Operation[]): void {
  const { history } = live;
  const hasEntry = ({ isLocal, ready, key }: Operation) =>
    !isLocal || ready || history.entries.get(key)?.state === pb.EffectState.DONE;
  let decisive = false;
  const enter = () => {
    if (
      decisive ||
      history.settled(operation.key) ||
      operation.scope.returned ||
      operation.scope.closed
    )
      return;
    const entered = members.filter(hasEntry);
    decisive = entered.some(({ isLocal }) => isLocal);
    if (entered.length)
      startRemote(live, operation, { join: { keys: entered.map(({ key }) => key) } });
  };
  for (const member of members) {
    member.abandoned = false;
    member.contests++;
    operation.ended.onDone(() => member.contests--);
    if (hasEntry(member)) continue;
    member.racing = member.kind === pb.EntryKind.STEP && !member.waiters.length;
    member.ended.onDone(enter);
  }
  startRemote(live, operation);
  enter();
}

export function join(live: Invocation, operation: Operation, members: Operation[]): void {
  const item = { join: { keys: members.map(({ key }) => key), all: true } };
  for (const member of members) member.abandoned = false;
  if (members.every(({ isLocal }) => isLocal)) operation.pauseMillis = 0;
  startRemote(live, operation, live.history.settled(operation.key) ? undefined : item);
}

/** Decodes a value, and records the defaults that its schema generates, such as a new id. */
export async function decodeOnce<T>(
  live: Invocation,
  owner: string,
  data: Buffer,
  schema: Schema<T> | undefined,
  what: string,
): Promise<T> {
  const value = await decode(data, schema, what);
  const result = await withGeneratedDefaults(data, schema, value);
  if (!result) return value;
  // A fork can have another input.
  const key = `${owner}/defaults-${createHash("sha256").update(data).digest("hex").slice(0, 12)}`;
  if (!live.history.settled(key)) {
    const operation = new Operation(live.root, key, pb.EntryKind.VALUE);
    // The entry counts as nested in its owner, so no replay waits for the handler to begin it.
    operation.origin.turn = 1;
    operation.origin.scopeLength = owner.length + 1;
    await write(live, operation, { step: { value: true, result } });
  }
  return decode(live.history.known(key).result, schema, what);
}
