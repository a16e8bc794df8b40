import type { StandardSchemaV1 } from "@standard-schema/spec";

import { PayloadError } from "./errors.js";
import { isContainer, senderHints } from "./json.js";
import { LongDecimal } from "./long-decimal.js";

/** Where the schema rejects a value that has a simpler form, it is offered that form. */
export async function validate<T>(
  value: unknown,
  schema: StandardSchemaV1<unknown, T>,
  what: string,
): Promise<T> {
  const result = await negotiate(value, schema, false);
  if (!result.issues) return result.value;
  const hinted = hasHints(value) ? await negotiate(value, schema, true) : result;
  if (!hinted.issues) return hinted.value;
  if (value === null || value === undefined) {
    // Other languages do not distinguish null from an absent value.
    const other = await schema["~standard"].validate(value === null ? undefined : null);
    if (!other.issues) return other.value;
  }
  const problems = result.issues.slice(0, 5).map(({ path = [], message }) => {
    const keys = Array.from(path, (part) => (typeof part === "object" ? part.key : part));
    return `$${keys.map((key) => (typeof key === "number" ? `[${key}]` : `.${String(key)}`)).join("")}: ${message}`;
  });
  throw new PayloadError(`${what} cannot be decoded: ${problems.join("; ")}`);
}

function hasHints(value: unknown): boolean {
  return isContainer(value) && (senderHints.has(value) || Object.values(value).some(hasHints));
}

/** With `hinted`, a Python sender's object may lose its unset nulls and gain its class's name. */
async function negotiate<T>(
  value: unknown,
  schema: StandardSchemaV1<unknown, T>,
  hinted: boolean,
): Promise<StandardSchemaV1.Result<T>> {
  let result = await schema["~standard"].validate(value);
  const rejections: string[][][] = [];
  while (result.issues && value !== undefined && rejections.length < 2) {
    rejections.push(
      result.issues.map(({ path = [] }) =>
        Array.from(path, (part) => String(typeof part === "object" ? part.key : part)),
      ),
    );
    const simpler = simplify(value, rejections, hinted);
    if (simpler === value) break;
    result = await schema["~standard"].validate(simpler);
  }
  return result;
}

/** `rejections` has the paths that each validation so far rejected, relative to this value. */
function simplify(value: unknown, rejections: string[][][], hinted: boolean): unknown {
  const count = rejections.filter((paths) => paths.length).length;
  if (!count) return value;
  if (value instanceof LongDecimal) return count === 1 ? value.valueOf() : value.text;
  if (Buffer.isBuffer(value)) return value.toJSON();
  // Date cannot parse the zone that Java and Python append to a time.
  if (typeof value === "string")
    return value.replace(/^(\d{4}-[\d-]+T[\d:.Z+-]+)\[[\w/+-]+\]$/, "$1");
  if (!isContainer(value)) return value ?? null;
  const indexes = rejections.map(byFirstKey);
  // This includes hidden members, which a schema can read too.
  const entries = (
    Array.isArray(value) ? Object.keys(value) : Object.getOwnPropertyNames(value)
  ).map((key) => {
    const below = indexes.map((index) => index.get(undefined) ?? index.get(key) ?? []);
    return [key, simplify(value[key], below, hinted)] as const;
  });
  const hints = hinted && senderHints.get(value);
  if (hints) {
    const rejected = (key: string) =>
      indexes.some((index) => index.has(undefined) || index.has(key));
    const given = entries.filter(
      ([key, item]) => item !== null || !hints.unset.includes(key) || !rejected(key),
    );
    if (hints.className && rejected("type")) given.unshift(["type", hints.className]);
    return Object.fromEntries(given);
  }
  if (entries.every(([key, item]) => item === value[key])) return value;
  return Array.isArray(value) ? entries.map(([, item]) => item) : Object.fromEntries(entries);
}

function byFirstKey(paths: string[][]): Map<string | undefined, string[][]> {
  const index = new Map<string | undefined, string[][]>();
  for (const [key, ...rest] of paths) {
    if (!index.has(key)) index.set(key, []);
    index.get(key)?.push(rest);
  }
  return index;
}
