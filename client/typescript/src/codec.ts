import type { StandardSchemaV1 } from "@standard-schema/spec";
import { PayloadError, UnreadableReference } from "./errors.js";
import { asError } from "./failures.js";
import { comesFrom, needsSchema, restore, snapshot, type Snapshot } from "./generated-defaults.js";
import { readJson, writeJson } from "./json.js";
import { validate } from "./validation.js";

/** A validator from Zod, Valibot, ArkType or any other Standard Schema library. */
export type Schema<T, Given = unknown> = StandardSchemaV1<Given, T>;

const BYTES_MAX = 1 << 20;
// This whitespace precedes a snapshot of what a schema returned.
const VALIDATED = Buffer.from("\t \t\t ");
const UTF8 = new TextDecoder("utf-8", { fatal: true });

/** With `sort`, equal values have equal bytes, so that the cluster recognizes a repetition. */
export function encode(value: unknown, what: string, sort = true): Buffer {
  let data: Buffer;
  try {
    data = Buffer.from(value === undefined ? "" : writeJson(value, sort));
  } catch (error) {
    throw new PayloadError(`${what} cannot be encoded: ${asError(error).message}`);
  }
  if (data.length > BYTES_MAX) {
    throw new PayloadError(
      `${what} has ${data.length} bytes, but the limit is ${BYTES_MAX}. Use a smaller value, or store it elsewhere and pass its name`,
    );
  }
  return data;
}

export function parse(data: Uint8Array, what: string): unknown {
  let text = "";
  try {
    text = UTF8.decode(data);
    return text ? readJson(text) : undefined;
  } catch (error) {
    if (/^caxton-ref:[0-9a-f]{64}:/.test(text)) {
      throw new UnreadableReference(
        `${what} is a large-payload reference (${text.slice(0, 224)}), but the TypeScript SDK cannot read an object store. ` +
          "Write it from a client without a store, or read it in Java or Python",
      );
    }
    throw new PayloadError(`${what} cannot be decoded: ${asError(error).message}`);
  }
}

export function decode<T>(
  data: Uint8Array,
  schema: Schema<T> | undefined,
  what: string,
): T | Promise<T> {
  const value = parse(data, what);
  if (!isValidated(data)) return schema ? validate(value, schema, what) : (value as T);
  const { result, input } = value as { result: Snapshot; input?: unknown };
  if (!schema || !needsSchema(result)) return restore(result, input) as T;
  return validate(input, schema, what).then((again) => restore(result, again) as T);
}

/**
 * Returns bytes that always decode to `value`, or undefined if `data` already does. It must see every
 * payload from outside before a handler does, because it also rejects one that skipped the schema.
 */
export async function withGeneratedDefaults<T>(
  data: Uint8Array,
  schema: Schema<T> | undefined,
  value: T,
): Promise<Buffer | undefined> {
  if (!schema) return undefined;
  if (isValidated(data)) {
    throw new PayloadError(
      "the payload has a form that only a run's history may have. Send JSON without leading whitespace",
    );
  }
  const what = "the value with its defaults";
  const input = parse(data, what);
  if (comesFrom(value, input)) return undefined;
  const result = snapshot(value, await decode(data, schema, what));
  return Buffer.concat([
    VALIDATED,
    encode(needsSchema(result) ? { result, input } : { result }, what, false),
  ]);
}

function isValidated(data: Uint8Array): boolean {
  return data[0] === VALIDATED[0] && VALIDATED.equals(data.subarray(0, VALIDATED.length));
}

export function checkSchema(name: string, schema: unknown): void {
  if (schema !== undefined && !("~standard" in Object(schema))) {
    throw new TypeError(`${name} must be a Standard Schema, such as a Zod schema`);
  }
}
