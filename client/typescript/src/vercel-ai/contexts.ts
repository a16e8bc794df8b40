// Rejects a tool that changes the plain data of a context, because a replay would lose the change.
import { FinalFailure } from "../errors.js";
import { isContainer } from "../json.js";
import type { Conversation } from "./conversation.js";

const CHANGED = "context-changed";

/** Runs inside the tool's effect. The finding is recorded, so that a resume cannot overlook it. */
export async function watchContexts<T>({ run, contexts }: Conversation, tool: () => Promise<T>) {
  const before = flatten(contexts);
  try {
    return await tool();
  } finally {
    const after = flatten(contexts);
    if (after.length !== before.length || after.some((each, n) => !Object.is(each, before[n])))
      await run.step(CHANGED, () => true);
  }
}

export function checkContexts(conversation: Conversation, name: string, tool: string): void {
  if (!conversation.entry(name, CHANGED)) return;
  throw conversation.run.live.fail(
    new FinalFailure(
      `toolsContext or runtimeContext changed while tool '${tool}' ran, and a replay would lose the change. ` +
        "Return the data from the tool. Pass a client or cache as an instance of a class",
    ),
  );
}

/** Lists all keys and values, without entering instances of classes or calling getters. */
export function flatten(root: unknown): unknown[] {
  const all = [root];
  const seen = new Set();
  for (const value of all) {
    if (typeof value !== "object" || seen.has(value)) continue;
    seen.add(value);
    if (value instanceof Date) all.push(value.getTime());
    else if (value instanceof Map || value instanceof Set)
      for (const [key, member] of value.entries()) all.push(key, member);
    else if (Array.isArray(value) || isContainer(value))
      for (const [key, field] of Object.entries(Object.getOwnPropertyDescriptors(value)))
        all.push(key, field.value);
  }
  return all;
}
