// Reads all of the state that an object leads to, including the parts that cannot be restored.
import { createHash } from "node:crypto";
import { types } from "node:util";
import type { UIMessageStreamWriter } from "ai";
import { isResolver } from "../engine/wrappers.js";
import { attempt } from "../failure/responses.js";
import { isContainer } from "../json.js";
import { Started } from "../run/pending.js";
import { isTemporal } from "../time.js";
import { internals, scopesOf } from "./inspector.js";
import { fieldsOf, isFlat, type Snapshot } from "./snapshots.js";
import { isWeak, weakDigest } from "./weak-collections.js";

type Part = [name: unknown, value: unknown];

export interface Fingerprint {
  path: string;
  parts: Part[];
}

/** Their use may leave no trace, so they count as changed unless their calls are counted. */
const UNOBSERVABLE = /Generator|Iterator|StreamDefault/;

/** A method that is already bound would bypass the count of an iterator's uses. */
export const bound = new WeakSet<object>();
const uses = new WeakMap<object, number>();
const classes = new WeakMap<object, { hasPrivate: boolean; tables: WeakMap<object, unknown>[] }>();

export const isUiWriter = (value: unknown): value is UIMessageStreamWriter =>
  isContainer(value) && ["write", "merge", "onError"].every((name) => name in value);

export function prototypesOf(object: object): object[] {
  const parent = Object.getPrototypeOf(object) as object | null;
  return parent && !isContainer(object) ? [parent, ...prototypesOf(parent)] : [];
}

function privateParts(object: object): Part[] {
  const chain = prototypesOf(object).map((prototype) => {
    if (!classes.has(prototype))
      classes.set(prototype, {
        hasPrivate: String(prototype.constructor).includes(".#"),
        // Compilers turn private fields into weak maps for older targets.
        tables: (attempt(() => scopesOf(prototype.constructor)) ?? [])
          .flatMap((scope): unknown[] => Object.values(scope.object))
          .filter(types.isWeakMap),
      });
    return classes.get(prototype)!;
  });
  return [
    ...(chain.some(({ hasPrivate }) => hasPrivate) ? internals(object, /^#/) : []),
    ...chain.flatMap(({ tables }) => tables).map((table, n): Part => [`#${n}`, table.get(object)]),
  ];
}

/** An iterator does not reveal its position, nor a disposable stack its content. */
function usesOf(object: object, methods: string[]): number {
  if (uses.has(object)) return uses.get(object)!;
  for (const name of methods.filter((each) => each in object)) {
    const method = Reflect.get(object, name) as (...args: unknown[]) => unknown;
    const value = (...args: unknown[]) => {
      uses.set(object, uses.get(object)! + 1);
      return method.apply(object, args);
    };
    Object.defineProperty(object, name, { value, writable: true, configurable: true });
  }
  uses.set(object, 0);
  return 0;
}

/** Describes built-in objects whose fields either hide their state or change when it is read. */
function summaryOf(object: object): unknown {
  const tag = Object.prototype.toString.call(object).slice(8, -1);
  if (/^(Request|Response)$/.test(tag))
    return JSON.stringify([(object as Response).bodyUsed, ...(object as Response).headers]);
  if (UNOBSERVABLE.test(tag) && "next" in object && !bound.has(object))
    return usesOf(object, ["next", "return", "throw"]);
  if (tag.endsWith("DisposableStack"))
    return usesOf(object, ["use", "adopt", "defer", "move", "dispose", "disposeAsync"]);
  if (isTemporal(object)) return `${tag} ${JSON.stringify(object)}`;
  // A replay would wait forever for the promise that a resolver settles.
  if (UNOBSERVABLE.test(tag) || isResolver(object)) return Symbol();
  if (isUiWriter(object) || /^(Promise|RegExp|AbortController|AbortSignal)$/.test(tag)) return tag;
  if (object instanceof URL) return object.href;
  if (/^(URLSearchParams|Headers|FormData)$/.test(tag)) return JSON.stringify([...(object as [])]);
  if (isWeak(object)) return weakDigest(object);
  const view = types.isAnyArrayBuffer(object) ? new Uint8Array(object) : object;
  return types.isArrayBufferView(view)
    ? createHash("sha256").update(view).digest("hex")
    : undefined;
}

/** Calls no getters. With `restored`, it omits the fields that a patch covers. */
export function partsOf(object: object, restored = false): Part[] {
  // What cannot be read counts as changed.
  return attempt(() => readParts(object, restored)) ?? [["", Symbol()]];
}

function readParts(object: object, restored: boolean): Part[] {
  if (restored && isFlat(object)) return [];
  const summary = summaryOf(object);
  if (summary !== undefined) return [["", summary]];
  const fields = fieldsOf(object);
  const own = (Array.isArray(object) ? [] : Reflect.ownKeys(object))
    .filter((key) => !(restored && fields?.has(key)))
    .flatMap((key) => {
      const field = Object.getOwnPropertyDescriptor(object, key) as Record<string, unknown>;
      const values = field?.get || field?.set ? [field.get, field.set] : [field?.value];
      return values.map((value): Part => [key, value]);
    });
  const items = restored ? [] : [...(fields ?? [])];
  return [...items, ...own, ...privateParts(object)];
}

export function fingerprints(
  roots: Iterable<[string, unknown]>,
  admits: (value: object) => boolean,
  restored?: Snapshot,
): Map<object, Fingerprint> {
  const found = new Map<object, Fingerprint>();
  const visit = (held: unknown, path: string) => {
    const isPending = attempt(() => held instanceof Started) && admits(held as object);
    const value = isPending ? (held as Started<unknown>).operation.value : held;
    if (
      (typeof value === "object" || isResolver(value)) &&
      value &&
      !found.has(value) &&
      admits(value)
    )
      found.set(value, { path, parts: partsOf(value, restored?.has(value)) });
  };
  for (const [name, root] of roots) visit(root, name);
  for (const [object, { path, parts }] of found) {
    if (isFlat(object)) continue;
    const { fields = [], only } = restored?.get(object) ?? {};
    [...fields, ...parts].forEach(([key, value], index) => {
      if (typeof key !== "object" && typeof value !== "object") return;
      if (only && !only.has(key)) return;
      visit(value, `${path}.${key === Object(key) ? index : String(key)}`);
      visit(key, `${path}.keys.${index}`);
    });
  }
  return found;
}
