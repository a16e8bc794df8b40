// Finds and applies in-place changes to plain data.
import { EventEmitter } from "node:events";
import { isContainer } from "../json.js";

interface Seen {
  path: unknown[];
  fields: Map<unknown, unknown>;
  /** The fields that a parallel tool has recorded since, which may have changed back. */
  touched?: Set<unknown>;
  /** The only fields that are watched. */
  only?: Set<unknown>;
}

export type Snapshot = Map<object, Seen>;

/** A key without a value was deleted. */
export type Field = [key: unknown, value?: unknown, appended?: true];

const dataInstances = new WeakMap<object, boolean>();

/** Whether it is an instance of a class that, unlike a client, seems to exist for its data. */
export function isDataInstance(value: unknown): value is object {
  if (Object.prototype.toString.call(value) !== "[object Object]" || isContainer(value))
    return false;
  const instance = value as object;
  if (!dataInstances.has(instance)) {
    dataInstances.set(instance, false);
    const fields = Object.entries(Object.getOwnPropertyDescriptors(instance));
    const values = fields.map(([, { value }]): unknown => value);
    const isClient = instance instanceof EventEmitter || "specificationVersion" in instance;
    const collects =
      !fields.some(([name]) => name.startsWith("_")) &&
      values.some((each) => [Array, Map, Set].some((type) => each instanceof type) && isData(each));
    dataInstances.set(
      instance,
      !isClient && fields.length > 0 && (collects || values.every(isData)),
    );
  }
  return dataInstances.get(instance)!;
}

/** Makes an instance whose fields a patch will set. */
export function blank(prototype: object): object {
  const instance = Object.create(prototype) as object;
  dataInstances.set(instance, true);
  return instance;
}

/** A search for objects can skip such a list, of which an embedding is an example. */
export const isFlat = (value: unknown): boolean =>
  Array.isArray(value) && value.every((each) => typeof each === "number");

/** Neither enters clients nor calls getters. */
export function fieldsOf(value: unknown): Map<unknown, unknown> | undefined {
  if (value instanceof Date) return new Map([["time", value.getTime()]]);
  if (value instanceof Map || value instanceof Set || Array.isArray(value))
    return new Map<unknown, unknown>(value.entries());
  if (!isContainer(value) && !isDataInstance(value)) return undefined;
  return new Map(
    Object.keys(value).map((key) => [key, Object.getOwnPropertyDescriptor(value, key)?.value]),
  );
}

/** An empty `value` deletes the field. */
export function setField(target: object, key: unknown, value: unknown[], appended = false): void {
  if (appended) setField(target, key, []);
  if (target instanceof Date) target.setTime(value[0] as number);
  else if (target instanceof Set) target[value.length ? "add" : "delete"](key);
  else if (target instanceof Map) target[value.length ? "set" : "delete"](key, value[0]);
  else if (value.length) Reflect.set(target, key as string, value[0]);
  else if (Array.isArray(target)) target.splice(key as number);
  else Reflect.deleteProperty(target, key as string);
}

export function snapshot(
  root: unknown,
  admits: (value: object) => boolean = () => true,
  watched?: Map<unknown, Set<unknown> | undefined>,
): Snapshot {
  const found: Snapshot = new Map();
  const visit = (value: unknown, parent: unknown[], ...key: unknown[]) => {
    if (typeof value !== "object" || !value || found.has(value) || !admits(value)) return;
    const fields = fieldsOf(value);
    if (fields) found.set(value, { path: [...parent, ...key], fields, only: watched?.get(value) });
  };
  visit(root, []);
  for (const { path, fields, only } of found.values()) {
    let index = -1;
    for (const [key, value] of fields) {
      index++;
      if (typeof value !== "object" && typeof key !== "object") continue;
      if (only && !only.has(key)) continue;
      // A key that is an object is identified by its position.
      visit(value, path, key === Object(key) ? [index, 1] : key);
      visit(key, path, [index, 0]);
    }
  }
  return found;
}

/** Follows a path through the data as it was in the snapshot. */
export function locate(before: Snapshot, path: unknown[]): unknown {
  return path.reduce((at, step) => {
    const fields = before.get(at as object)?.fields ?? fieldsOf(at);
    if (!Array.isArray(step)) return fields?.get(step);
    const [index, side] = step as [number, 0 | 1];
    return [...(fields ?? [])][index]?.[side];
  }, before.keys().next().value);
}

export function flatten(root: unknown): unknown[] {
  return [root, ...[...snapshot(root).values()].flatMap(({ fields }) => [...fields].flat())];
}

export function isData(root: unknown): boolean {
  return flatten(root).every(
    (each) =>
      each !== Object(each) ||
      [URL, Uint8Array, Error].some((type) => each instanceof type) ||
      fieldsOf(each),
  );
}

export function differences(target: object, seen?: Seen): Field[] {
  const now = fieldsOf(target)!;
  const keys = [...(seen?.fields.keys() ?? [])];
  const found: Field[] = [...new Set([...keys, ...(seen?.touched ?? [])])]
    .filter((key) => !now.has(key))
    .map((key) => [key]);
  let place = 0;
  for (const [key, value] of now) {
    if (place >= 0) place = keys.indexOf(key, place);
    if (place < 0 && !Array.isArray(target)) found.push([key, value, true]);
    else if (place < 0 || seen?.touched?.has(key) || !Object.is(seen?.fields.get(key), value))
      found.push([key, value]);
  }
  return found.filter(([key]) => seen?.only?.has(key) ?? true);
}
