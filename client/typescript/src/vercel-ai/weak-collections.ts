// Describes the content of a WeakMap or WeakSet, whose order differs between passes.
import { createHash } from "node:crypto";
import { inspect, types } from "node:util";
import { attempt } from "../failure/responses.js";
import { internals } from "./inspector.js";
import { isExempt } from "./unrecorded.js";

export const isWeak = (value: unknown) => types.isWeakMap(value) || types.isWeakSet(value);

/** Prints each object once, because one deep print takes exponential time in a dense graph. */
export function weakDigest(collection: object): string {
  const paths = new Map([[collection, ""]]);
  const lines: string[] = [];
  for (const [object, path] of paths) {
    // A built-in such as AbortController shows its private state only in a deeper print.
    const isBuiltIn = inspect.custom in object || types.isPromise(object);
    const depth = isBuiltIn ? 2 : Number(isWeak(object));
    lines.push(
      path + inspect(object, { showHidden: true, depth, maxArrayLength: null, sorted: true }),
    );
    contentOf(object).forEach((each, index) => {
      if (typeof each === "object" && each && !paths.has(each) && !isExempt(each))
        paths.set(each, sha256(`${path} ${isWeak(object) ? "" : index}`));
    });
  }
  return sha256(lines.sort().join("\n"));
}

const sha256 = (text: string) => createHash("sha256").update(text).digest("hex");

function contentOf(object: object): unknown[] {
  if (isWeak(object)) {
    const entries = attempt(() => internals(object, /^\[\[Entries/)[0]?.[1]) ?? [];
    return Array.from(entries as object[]).flatMap((entry): unknown[] => Object.values(entry));
  }
  if (types.isArrayBufferView(object)) return [];
  if (object instanceof Map || object instanceof Set) return [...object.entries()].flat();
  return Reflect.ownKeys(object).map(
    (key): unknown => Object.getOwnPropertyDescriptor(object, key)?.value,
  );
}
