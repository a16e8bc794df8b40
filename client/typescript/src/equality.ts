import { isDeepStrictEqual, types } from "node:util";

import { attempt } from "./failure/responses.js";

/** Unlike `isDeepStrictEqual`, this tells apart Temporal values and others that only their JSON shows. */
export function isSame(a: unknown, b: unknown): boolean {
  return isDeepStrictEqual(a, b) && hasSameJson(a, b, new Set());
}

function hasSameJson(a: unknown, b: unknown, seen: Set<unknown>): boolean {
  if (a === b || typeof a !== "object" || !a || types.isDate(a) || ArrayBuffer.isView(a))
    return true;
  if ("toJSON" in a) return attempt(() => JSON.stringify(a)) === attempt(() => JSON.stringify(b));
  if (seen.has(a)) return true;
  seen.add(a);
  const others = parts(b);
  return Object.entries(parts(a)).every(([key, part]) => hasSameJson(part, others[key], seen));
}

export function parts(value: unknown): Record<string, unknown> {
  const holder = types.isSet(value) || types.isMap(value) ? [...value] : value;
  return Object(holder) as Record<string, unknown>;
}
