// Finds the effects whose lost try may have got past a version marker that new code adds.
import { pb } from "../protocol/index.js";
import { outerKeys, RETRY } from "./keys.js";

/** Leaves out each effect whose try is known to have stopped at an operation inside it. */
export function inDoubt(entries: pb.RecordedEffect[]): Set<string> {
  const lost = new Map<string, number>();
  for (const { key, state, interruptedPosition } of entries)
    if (state === pb.EffectState.BEGUN || state === pb.EffectState.UNKNOWN)
      lost.set(key, interruptedPosition);
  for (const entry of lost.size ? entries : [])
    if (entry.kind !== pb.EntryKind.VALUE)
      for (const outer of outerKeys(entry.key.split(RETRY)[0] ?? "")) {
        const position = lost.get(outer);
        if (!position || wasOpen(entry, position)) lost.delete(outer);
      }
  return new Set(lost.keys());
}

function wasOpen(entry: pb.RecordedEffect, position: number): boolean {
  // A resume clears the count of a call that it retries.
  const retried = entry.failure && !entry.failures && entry.kind < pb.EntryKind.VALUE;
  const hasEnded = entry.endedPosition > 0 && entry.endedPosition <= position && !retried;
  return entry.begunPosition <= position && !hasEnded;
}
