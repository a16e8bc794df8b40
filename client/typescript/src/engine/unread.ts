// The failures of agents' tools that no model has responded to, which a resume retries.
import { read } from "../failure/index.js";
import { pb } from "../protocol/index.js";
import type { Invocation } from "./invocation.js";

/** A failed step or effect records these, because a replay skips its code. */
export function unreadInside({ unread }: Invocation, outer: string): [string, string][] {
  return [...(unread ?? [])].filter(([key, reader]) => reader && key.startsWith(`${outer}/`));
}

export function allUnread({ unread, history }: Invocation): [string, string][] {
  const recorded = [...history.entries.values()]
    .filter(({ state, result }) => state === pb.EffectState.FAILED && result.includes('"unread"'))
    .flatMap(({ result, failure }) => read(result, failure).unread);
  // The latest come first, because a report has limited room.
  return [...new Map([...recorded, ...(unread ?? [])])].reverse();
}
