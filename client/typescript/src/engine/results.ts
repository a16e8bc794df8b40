// Encodes and records what the code of a step or effect returned.
import { inspect } from "node:util";
import { decode, encode, type Schema, withGeneratedDefaults } from "../codec.js";
import type { OperationFailed } from "../errors.js";
import { nestedFailures } from "../failure/failed-entries.js";
import { read } from "../failure/index.js";
import { describe, warn } from "../failures.js";
import { EMPTY, pb } from "../protocol/index.js";
import { type Entry, isSettled } from "./history.js";
import type { Invocation } from "./invocation.js";
import type { Item } from "./journal.js";
import type { Operation } from "./scope.js";

/** Begins the failure of a call that succeeded. The entry's result has what could be kept. */
export const UNUSABLE = "the call was made, but its result is unusable: ";
const KEPT_CHARACTERS_MAX = 1 << 16;
const convertedClasses = new Set<string>();

/** What the cluster stores, and the value that a replay will decode from it. */
export interface Stored {
  result: Uint8Array;
  failure?: string;
  value?: unknown;
}

export class ResultType {
  readonly #what: string;

  constructor(
    key: string,
    private readonly schema?: Schema<unknown>,
  ) {
    this.#what = `the result of '${key}'`;
  }

  decode(data: Uint8Array): unknown {
    return decode(data, this.schema, this.#what);
  }

  store(value: unknown): Stored | Promise<Stored> {
    try {
      const result = encode(value, this.#what, false);
      if (this.schema) return this.reuse(result);
      const decoded = this.decode(result);
      warnIfConverted(value, decoded, this.#what, "$");
      return { result, value: decoded };
    } catch (error) {
      // Nested objects are omitted, because an HTTP response refers to its request's credentials.
      const kept = `not JSON: ${inspect(value, { depth: 0 })}`.slice(0, KEPT_CHARACTERS_MAX);
      return { result: Buffer.from(kept), failure: describe(error, UNUSABLE) };
    }
  }

  async reuse(result: Uint8Array): Promise<Stored> {
    try {
      const value = await this.decode(result);
      const complete = await withGeneratedDefaults(result, this.schema, value);
      return complete
        ? { result: complete, value: await this.decode(complete) }
        : { result, value };
    } catch (error) {
      return { result, failure: describe(error, UNUSABLE) };
    }
  }
}

/** Programs rely on this conversion, so it can be neither undone nor rejected. */
function warnIfConverted(value: unknown, read: unknown, what: string, path: string): void {
  if (!isObject(value) || Buffer.isBuffer(value)) return;
  const name = (Object.getPrototypeOf(value) as object | null)?.constructor?.name ?? "Object";
  if (name === "Object" || name === "Array") {
    if (isObject(read))
      for (const key in read)
        if (typeof value[key] === "object")
          warnIfConverted(value[key], read[key], what, `${path}.${key}`);
  } else if (read?.constructor !== value.constructor && !convertedClasses.has(name)) {
    convertedClasses.add(name);
    warn(
      `${what} changes at ${path}: a ${name} is read back as plain JSON. Pass a schema as 'returns', or convert the value yourself`,
    );
  }
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}

/** Builds the error from the record alone, so that it is the same in every pass. */
export function failed(kind: typeof OperationFailed, entry: Entry): OperationFailed {
  const { type, status, traceback, cause, entries } = read(entry.result, entry.failure);
  const error = new kind(entry.key, entry.failure, cause);
  nestedFailures.set(
    error,
    entries.filter((key) => key.startsWith(`${entry.key}/`)),
  );
  return Object.assign(error, { type, status, traceback });
}

/** Sends an intent or an outcome. The history then has the entry as the cluster has it. */
export async function write(
  live: Invocation,
  operation: Operation,
  item: Item,
): Promise<pb.RunResult> {
  const { scheduler, journal } = live;
  item.key = operation.key;
  if (!item.end) item.origin = operation.origin;
  operation.isPlaced = true;
  scheduler.holds++;
  scheduler.writes++;
  if (!journal.held.done) scheduler.advance();
  try {
    // A timer of an enclosing scope may have decided the arguments of this operation's step.
    for (let each: Operation | undefined = operation; each && !item.end; each = each.scope.owner) {
      const marker = each.scope.timers?.written;
      if (marker?.done === false) await marker.wait(Infinity, scheduler.closed);
    }
    // A replay skips a recorded operation, so what it said must be durable.
    const result = await (item.begin
      ? journal.send(item)
      : journal.send(item, true, live.output.written));
    if (!result.waitsFor)
      scheduler.learn(asWritten(operation, item, result) ?? (await journal.read([item.key]))[0]!);
    return result;
  } finally {
    scheduler.holds--;
    scheduler.writes--;
    scheduler.advance();
  }
}

/** Completes the response from the request, unless the cluster has another outcome. */
function asWritten(
  operation: Operation,
  { begin, step, end }: Item,
  result: pb.RunResult,
): Entry | undefined {
  // An absent message is one shared object.
  const entry = Object.hasOwn(result, "effect")
    ? result.effect
    : (Object.create(result.effect) as Entry);
  if (result.begun) {
    entry.state = pb.EffectState.BEGUN;
    entry.tries = begin?.number ?? 0;
  } else if (step && !entry.key) {
    entry.failure = step.failure ?? "";
    entry.failures = step.failure ? 1 : 0;
  } else if (!end || (isSettled(entry) && entry.settled)) return undefined;
  entry.key = operation.key;
  entry.kind = operation.kind;
  entry.origin = operation.origin;
  entry.result = ((step ?? end)?.result ?? EMPTY) as Buffer;
  return entry;
}
