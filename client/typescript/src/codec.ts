import type { StandardSchemaV1 } from "@standard-schema/spec";
import { PayloadError, UnreadableReference } from "./errors.js";
import { asError } from "./failures.js";
import { readJson, writeJson } from "./json.js";

/** A validator from Zod, Valibot, ArkType or any other Standard Schema library. */
export type Schema<T, Given = unknown> = StandardSchemaV1<Given, T>;

const BYTES_MAX = 1 << 20;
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
  return schema ? validate(value, schema, what) : (value as T);
}

export function checkSchema(name: string, schema: unknown): void {
  if (schema !== undefined && !("~standard" in Object(schema))) {
    throw new TypeError(`${name} must be a Standard Schema, such as a Zod schema`);
  }
}

async function validate<T>(value: unknown, schema: Schema<T>, what: string): Promise<T> {
  const result = await schema["~standard"].validate(value);
  if (!result.issues) return result.value;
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
