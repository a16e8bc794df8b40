// Describes the content of a WeakMap or WeakSet, whose order differs between passes.
import { createHash } from "node:crypto";
import { inspect, types } from "node:util";
import { attempt } from "../failure/responses.js";
import { internals } from "./inspector.js";
import { fieldsOf } from "./snapshots.js";
import { isExempt } from "./unrecorded.js";

export const isWeak = (value: unknown) => types.isWeakMap(value) || types.isWeakSet(value);

/** Prints each object once, because one deep print takes exponential time in a dense graph. */
export function weakDigest(collection: object): string {
  const found = new Set([collection]);
  const lines: string[] = [];
  for (const object of found) {
    // A built-in such as AbortController shows its private state only in a deeper print.
    const depth = inspect.custom in object ? 2 : Number(isWeak(object));
    lines.push(inspect(object, { showHidden: true, depth, maxArrayLength: null, sorted: true }));
    for (const each of contentOf(object))
      if (typeof each === "object" && each && !isExempt(each)) found.add(each);
  }
  return createHash("sha256").update(lines.sort().join("\n")).digest("hex");
}

function contentOf(object: object): unknown[] {
  if (isWeak(object)) {
    const entries = attempt(() => internals(object, /^\[\[Entries/)[0]?.[1]) ?? [];
    return Array.from(entries as object[]).flatMap((entry): unknown[] => Object.values(entry));
  }
  if (types.isArrayBufferView(object)) return [];
  const own = Object.values(Object.getOwnPropertyDescriptors(object));
  return [...(fieldsOf(object) ?? own.map((field): unknown => field.value))].flat();
}
