// Finds the effects whose lost try may have got past a version marker that new code adds.
import { pb } from "../protocol/index.js";
import { outerKeys, RETRY } from "./keys.js";

const { EFFECT, VALUE, QUESTION, CLEANUP } = pb.EntryKind;

/** Leaves out each effect whose try has stopped at an operation inside it. */
export function inDoubt(entries: pb.RecordedEffect[]): Set<string> {
  const lost = new Map(entries.filter(isLost).map((each) => [each.key, each.interruptedPosition]));
  for (const entry of lost.size ? entries : [])
    for (const outer of entry.key.includes(RETRY) ? [] : outerKeys(entry.key))
      if (hasStoppedAt(entry, lost.get(outer))) lost.delete(outer);
  return new Set(lost.keys());
}

function isLost({ state }: pb.RecordedEffect): boolean {
  return state === pb.EffectState.BEGUN || state === pb.EffectState.UNKNOWN;
}

function hasStoppedAt(entry: pb.RecordedEffect, interrupted = 0): boolean {
  const { kind, begunPosition, endedPosition } = entry;
  if (!interrupted) return (kind > VALUE && kind !== CLEANUP) || isLost(entry);
  // Code often starts the other kinds without waiting for them.
  const blocks = kind === EFFECT || kind === QUESTION;
  return blocks && begunPosition <= interrupted && (!endedPosition || endedPosition > interrupted);
}
