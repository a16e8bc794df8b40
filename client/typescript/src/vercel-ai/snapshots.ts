// Finds and applies in-place changes to plain data.
import { isContainer } from "../json.js";

export type Snapshot = Map<object, { path: unknown[]; fields: Map<unknown, unknown> }>;

/** Neither enters instances of classes nor calls getters. */
export function fieldsOf(value: unknown): Map<unknown, unknown> | undefined {
  if (value instanceof Date) return new Map([["time", value.getTime()]]);
  if (value instanceof Map || value instanceof Set || Array.isArray(value))
    return new Map<unknown, unknown>(value.entries());
  if (!isContainer(value)) return undefined;
  return new Map(
    Object.keys(value).map((key) => [key, Object.getOwnPropertyDescriptor(value, key)?.value]),
  );
}

/** An empty `value` deletes the field. */
export function setField(target: object, key: unknown, value: unknown[]): void {
  if (target instanceof Date) target.setTime(value[0] as number);
  else if (target instanceof Set) target[value.length ? "add" : "delete"](key);
  else if (target instanceof Map) target[value.length ? "set" : "delete"](key, value[0]);
  else if (value.length) Reflect.set(target, key as string, value[0]);
  else if (Array.isArray(target)) target.splice(key as number);
  else Reflect.deleteProperty(target, key as string);
}

export function snapshot(root: unknown, admits: (value: object) => boolean = () => true): Snapshot {
  const found: Snapshot = new Map();
  const visit = (value: unknown, parent: unknown[], ...key: unknown[]) => {
    if (typeof value !== "object" || !value || found.has(value) || !admits(value)) return;
    const fields = fieldsOf(value);
    if (fields) found.set(value, { path: [...parent, ...key], fields });
  };
  visit(root, []);
  for (const { path, fields } of found.values())
    for (const [key, value] of fields) visit(value, path, key);
  return found;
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

export function* differences(before: Snapshot) {
  for (const [target, { path, fields }] of before) {
    const now = fieldsOf(target)!;
    for (const key of fields.keys()) if (!now.has(key)) yield { target, path, key, value: [] };
    for (const [key, value] of now)
      if (!fields.has(key) || !Object.is(fields.get(key), value))
        yield { target, path, key, value: [value] };
  }
}
