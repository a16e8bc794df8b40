// Stores what a schema returned, so that a replay does not generate another id or time.
import { isDeepStrictEqual, types } from "node:util";

import { isSame, parts } from "./equality.js";
import { PayloadError } from "./errors.js";
import { isContainer } from "./json.js";
import { isTemporal, type TemporalClass, temporalData } from "./time.js";

/** A value with its type. "schema" stands for a class instance, which only the schema can create. */
export type Snapshot =
  | string
  | number
  | boolean
  | null
  | ["json", unknown]
  | ["temporal", unknown]
  | ["number" | "bigint" | "date", string]
  | ["array" | "set" | "map", Snapshot[]]
  | ["object", Record<string, Snapshot>]
  | ["schema"];

/** Whether everything in the schema's result is also in its input. */
export function comesFrom(value: unknown, json: unknown): boolean {
  if (types.isDate(value)) return value.getTime() === new Date(json as string).getTime();
  if (!isContainer(value) || !isContainer(json)) return isDeepStrictEqual(value, json);
  if (Array.isArray(value) && value.length !== json.length) return false;
  return Object.keys(value).every((key) => comesFrom(value[key], json[key]));
}

/** `again` is the result of a second validation, which must have created equal instances. */
export function snapshot(value: unknown, again: unknown, path = "$"): Snapshot {
  if (value === null || typeof value === "string" || typeof value === "boolean") return value;
  if (Number.isFinite(value) && !Object.is(value, -0)) return value as number;
  if (typeof value === "bigint") return ["bigint", String(value)];
  if (typeof value === "number") return ["number", Object.is(value, -0) ? "-0" : String(value)];
  if (Object(value) !== value || Buffer.isBuffer(value)) return ["json", value];
  if (types.isDate(value)) return ["date", String(value.getTime())];
  if (isTemporal(value)) return ["temporal", temporalData(value as object)];
  const others = parts(again);
  if (Array.isArray(value) || types.isSet(value) || types.isMap(value)) {
    const items = Array.from(value, (item, i) => snapshot(item, others[i], `${path}[${i}]`));
    return [Array.isArray(value) ? "array" : types.isSet(value) ? "set" : "map", items];
  }
  if (isContainer(value)) {
    return [
      "object",
      mapValues(value, (item, key) => snapshot(item, others[key], `${path}.${key}`)),
    ];
  }
  if (typeof value === "function" || isSame(value, again)) return ["schema"];
  throw new PayloadError(
    `${path}: the schema generates a class instance that differs on each replay. Generate a string or a Date instead`,
  );
}

export function needsSchema(stored: Snapshot): boolean {
  if (!Array.isArray(stored)) return false;
  const [kind, content] = stored;
  if (kind === "temporal") return true;
  if (kind === "json" || typeof content === "string") return false;
  return kind === "schema" || Object.values(content).some(needsSchema);
}

export function restore(stored: Snapshot, again: unknown): unknown {
  if (!Array.isArray(stored)) return stored;
  const [kind, content] = stored;
  const others = parts(again);
  switch (kind) {
    case "schema":
      return again;
    case "temporal":
      // The schema shows the class, which may be a polyfill's.
      return isTemporal(again)
        ? (again as { constructor: TemporalClass }).constructor.from(content)
        : again;
    case "json":
      return content;
    case "number":
      return Number(content);
    case "bigint":
      return BigInt(content);
    case "date":
      return new Date(Number(content));
    case "object":
      return mapValues(content, (item, key) => restore(item, others[key]));
    default: {
      const items = content.map((item, i) => restore(item, others[i]));
      if (kind === "map") return new Map(items as [unknown, unknown][]);
      return kind === "set" ? new Set(items) : items;
    }
  }
}

function mapValues<A, B>(
  object: Record<string, A>,
  change: (item: A, key: string) => B,
): Record<string, B> {
  return Object.fromEntries(Object.entries(object).map(([key, item]) => [key, change(item, key)]));
}
