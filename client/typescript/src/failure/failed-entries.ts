// Finds the recorded failures that ended a handler, which a resume retries.
import { OperationFailed } from "../errors.js";
import type { Init, pb } from "../protocol/index.js";
import { membersOf } from "./classifier.js";
import { get } from "./responses.js";

const ERRORS_MAX = 100;
// A program can throw these errors itself, with any key.
const KEY = /^[\w.:/-]{1,128}$/;

/** The keys of the failures inside a step or effect that made it fail. */
export const nestedFailures = new WeakMap<Error, readonly string[]>();

/** Stops at each recorded failure, because the handler has handled the ones behind it. */
export function failedEntries(
  error: unknown,
  read?: ReadonlyMap<string, number>,
  unread: [string, string][] = [],
): Init<pb.FailedEntry>[] {
  const entries = [];
  const nested = [];
  const errors = new Set<unknown>([error]);
  for (const each of errors) {
    if (each instanceof OperationFailed && KEY.test(each.key)) {
      entries.push({ key: String(each.key), seen: read?.get(each.key) });
      nested.push(...(nestedFailures.get(each) ?? []));
      continue;
    }
    for (const inner of [...membersOf(each), get(each, "cause")])
      if (inner && errors.size < ERRORS_MAX) errors.add(inner);
  }
  const tools = unread.map(([key, reader]) => ({ key, reader, unread: true }));
  return [...entries, ...nested.map((key) => ({ key })), ...tools].slice(0, ERRORS_MAX);
}
