// Describes the content of a WeakMap or WeakSet, whose order differs between passes.
import { createHash } from "node:crypto";
import { inspect, types } from "node:util";
import { attempt } from "../failure/responses.js";
import { internals } from "./inspector.js";
import { isExempt } from "./unrecorded.js";

/** These keep caches or listeners under symbols, which change when they are merely used. */
const CACHING = /^\[object (Request|Response|Headers|AbortSignal)]$/;

const isCaching = (object: object) =>
  attempt(() => CACHING.test(Object.prototype.toString.call(object)));

export const isWeak = (value: unknown) => types.isWeakMap(value) || types.isWeakSet(value);

/** Prints each object once, because one deep print takes exponential time in a dense graph. */
export function weakDigest(collection: object): string {
  const seen = new Set<object>();
  const lines: string[] = [];
  let level = new Map([[collection, ""]]);
  while (level.size) {
    for (const object of level.keys()) seen.add(object);
    const next = new Map<object, string>();
    for (const [object, path] of level) {
      const line = sha256(path + print(object));
      lines.push(line);
      contentOf(object).forEach((each, index) => {
        if (typeof each !== "object" || !each || seen.has(each) || isExempt(each)) return;
        const own = `${line} ${each instanceof Entry ? "" : index}`;
        // A shared object takes the least of its paths, whichever entry comes first.
        if (own <= (next.get(each) ?? own)) next.set(each, own);
      });
    }
    level = next;
  }
  return sha256(lines.sort().join("\n"));
}

const sha256 = (text: string) => createHash("sha256").update(text).digest("hex");

/** One entry of a weak collection. Its print tells its value from those of other keys. */
class Entry extends Array<unknown> {}

function print(object: object): string {
  // A built-in such as AbortController shows its private state only in a deeper print.
  const depth = inspect.custom in object ? 2 : Number(object instanceof Entry);
  const limits = { depth, maxArrayLength: null, maxStringLength: null };
  const text = inspect(object, { ...limits, showHidden: true, sorted: true });
  return isCaching(object) && (object as Request).bodyUsed ? `used ${text}` : text;
}

function contentOf(object: object): unknown[] {
  const slot = (name: RegExp) => attempt(() => internals(object, name)[0]?.[1]);
  // A promise's symbols lead to the async context, which changes throughout the run.
  if (types.isPromise(object))
    return [slot(/^\[\[PromiseResult/), ...(Object.values(object) as unknown[])];
  if (types.isArrayBufferView(object)) return [];
  const keys = isCaching(object) ? Object.getOwnPropertyNames(object) : Reflect.ownKeys(object);
  const fields = keys.map((key): unknown => Object.getOwnPropertyDescriptor(object, key)?.value);
  if (object instanceof Map || object instanceof Set)
    return [...fields, ...[...(object as Map<unknown, unknown>).entries()].flat()];
  const entries = (isWeak(object) && slot(/^\[\[Entries/)) || [];
  return [
    ...fields,
    ...Array.from(entries as object[], (entry) => Entry.from<unknown>(Object.values(entry))),
  ];
}
