// Finds and applies in-place changes to plain data.
import { EventEmitter } from "node:events";
import { isContainer } from "../json.js";
import { temporalName } from "./values.js";

interface Seen {
  path: unknown[];
  fields: Map<unknown, unknown>;
  /** The fields that a parallel tool has recorded since, which may have changed back. */
  touched?: Set<unknown>;
  /** Those that it recorded as deleted or appended, which may be back in their places. */
  moved?: Set<unknown>;
  /** Its path arose while a parallel tool ran, so a replay may lack it. */
  unsettled?: boolean;
  /** The only fields that are watched. */
  only?: Set<unknown>;
}

export type Snapshot = Map<object, Seen>;

/** A key without a value was deleted. */
export type Field = [key: unknown, value?: unknown, appended?: true];

const dataInstances = new WeakMap<object, boolean>();

/** Returns the values of an instance that they alone can show to be data or a client. */
function undecided(value: unknown): unknown[] | undefined {
  if (Object.prototype.toString.call(value) !== "[object Object]" || isContainer(value)) return;
  const instance = value as object;
  if (dataInstances.has(instance)) return;
  if (instance instanceof EventEmitter || "specificationVersion" in instance) return;
  const fields = Object.values(Object.getOwnPropertyDescriptors(instance));
  if (fields.length) return fields.map(({ value }): unknown => value);
  dataInstances.set(instance, false);
  return undefined;
}

/** Whether it is an instance of a class that, unlike a client, seems to exist for its data. */
export function isDataInstance(value: unknown): value is object {
  const values = undecided(value);
  if (values) {
    const collects =
      !Object.getOwnPropertyNames(value).some((name) => name.startsWith("_")) &&
      values.some((each) => [Array, Map, Set].some((type) => each instanceof type) && isData(each));
    dataInstances.set(value as object, collects || isData(value));
  }
  return dataInstances.get(value as object) ?? false;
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
  // It cannot change, but sets, maps and `indexOf` depend on its identity.
  if (temporalName(value)) return new Map();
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

/** Marks the objects whose paths have changed since an earlier snapshot. */
export function unsettle(later: Snapshot, earlier: Snapshot): void {
  for (const [holder, { path, fields, unsettled }] of later) {
    const old = earlier.get(holder)?.fields;
    if (!old && !unsettled) continue;
    const entries = old?.entries();
    for (const [key, value] of fields) {
      const [former] = entries?.next().value ?? [];
      if (!unsettled && old!.get(key) === value && (key !== Object(key) || key === former))
        continue;
      for (const seen of [key, value].flatMap((each) => later.get(each as object) ?? []))
        seen.unsettled ||= seen.path.length > path.length;
    }
  }
}

/** Instances may refer to each other, so they are decided together. */
export function isData(root: unknown): boolean {
  const found = new Set([root]);
  const instances: object[] = [];
  for (const each of found) {
    if (each !== Object(each) || [URL, Uint8Array, Error].some((type) => each instanceof type))
      continue;
    const values = undecided(each);
    const fields = values ? [values] : fieldsOf(each);
    if (!fields) return false;
    if (values) instances.push(each as object);
    for (const field of fields) for (const part of field) found.add(part);
  }
  for (const each of instances) dataInstances.set(each, true);
  return true;
}

/** Notes what a parallel tool has recorded, so that the later record overrides all of it. */
export function touch(seen: Seen, target: object, changed: Field[]): void {
  for (const field of [...changed, ...differences(target, seen)]) {
    (seen.touched ??= new Set()).add(field[0]);
    if (field.length !== 2 && !Array.isArray(target)) (seen.moved ??= new Set()).add(field[0]);
  }
}

export function differences(target: object, seen?: Seen): Field[] {
  const now = fieldsOf(target)!;
  const keys = [...(seen?.fields.keys() ?? [])];
  const found: Field[] = [...new Set([...keys, ...(seen?.touched ?? [])])]
    .filter((key) => !now.has(key))
    .map((key) => [key]);
  let place = 0;
  for (const [key, value] of now) {
    if (place >= 0) place = seen?.moved?.has(key) ? -1 : keys.indexOf(key, place);
    if (place < 0 && !Array.isArray(target)) found.push([key, value, true]);
    else if (place < 0 || seen?.touched?.has(key) || !Object.is(seen?.fields.get(key), value))
      found.push([key, value]);
  }
  return found.filter(([key]) => seen?.only?.has(key) ?? true);
}
