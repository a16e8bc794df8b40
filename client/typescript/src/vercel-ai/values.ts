// Records values with their types. Plain JSON stays as it is, so an operator can type a result.
import { createHash } from "node:crypto";
import { parse } from "../codec.js";
import { attempt } from "../failure/responses.js";
import { isContainer, writeJson } from "../json.js";
import type { Run } from "../run/run.js";
import { isTemporal, type TemporalClass, temporalData } from "../time.js";

const TAG = "$caxton";
// In Base64, this stays below an entry's limit of 1 MiB.
const PART_BYTES = 750_000;

const tagged = (type: string, value?: unknown) => ({ [TAG]: type, value });
const bytes = (text: string) => new Uint8Array(Buffer.from(text, "base64"));
// A polyfill's values would come back as other objects, so they remain plain JSON.
const TEMPORAL = Reflect.get(globalThis, "Temporal") as Record<string, TemporalClass | undefined>;
const READERS: Record<string, (value: never) => unknown> = {
  undefined: () => undefined,
  number: Number,
  bigint: BigInt,
  Date: (millis: number) => new Date(millis),
  URL: (text: string) => new URL(text),
  Temporal: ([name, data]: [string, unknown]) => TEMPORAL[name]!.from(data),
  Buffer: (text: string) => Buffer.from(text, "base64"),
  Uint8Array: bytes,
  ArrayBuffer: (text: string) => bytes(text).buffer,
  Map: (entries: []) => new Map(entries),
  Set: (members: []) => new Set(members),
  Error: ([name, message, fields]: [string, string, object]) =>
    Object.defineProperties(new Error(message), {
      name: { value: name, writable: true, configurable: true },
      ...Object.getOwnPropertyDescriptors(fields),
    }),
  Object: (entries: []) => Object.fromEntries(entries),
};

export function mapValues<A, B>(object: Record<string, A>, change: (value: A, name: string) => B) {
  return Object.fromEntries(
    Object.entries(object).map(([name, value]) => [name, change(value, name)]),
  );
}

export function temporalName(value: unknown): string | undefined {
  const name = isTemporal(value) && (value as object).constructor.name;
  return name && Object.is(TEMPORAL?.[name], (value as object).constructor) ? name : undefined;
}

export function pack(value: unknown): unknown {
  if (value === undefined) return tagged("undefined");
  if (typeof value === "bigint" || (typeof value === "number" && !Number.isFinite(value)))
    return tagged(typeof value, String(value));
  if (value instanceof Date) return tagged("Date", pack(value.getTime()));
  if (value instanceof URL) return tagged("URL", value.href);
  if (temporalName(value))
    return tagged("Temporal", [temporalName(value), temporalData(value as object)]);
  if (value instanceof Uint8Array)
    return tagged(
      Buffer.isBuffer(value) ? "Buffer" : "Uint8Array",
      Buffer.from(value).toString("base64"),
    );
  if (value instanceof ArrayBuffer)
    return tagged("ArrayBuffer", Buffer.from(value).toString("base64"));
  if (value instanceof Map) return tagged("Map", pack([...value]));
  if (value instanceof Set) return tagged("Set", pack([...value]));
  if (value instanceof Error && !("toJSON" in value))
    return tagged("Error", pack([value.name, value.message, { ...value }]));
  if (Array.isArray(value)) return value.map(pack);
  if (!isContainer(value) || typeof value.toJSON === "function") return value;
  return TAG in value ? tagged("Object", pack(Object.entries(value))) : mapValues(value, pack);
}

export function unpack(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(unpack);
  if (!isContainer(value)) return value;
  const read = TAG in value && READERS[value[TAG] as string];
  return read ? read(unpack(value.value) as never) : mapValues(value, unpack);
}

export function digest(value: unknown, length = 22): string {
  return createHash("sha256")
    .update(JSON.stringify(pack(value)))
    .digest("base64url")
    .slice(0, length);
}

/** Returns what the calling effect records. A large value, such as an image, goes into parts. */
export async function store(run: Run, value: unknown): Promise<unknown> {
  // The engine reports a value that cannot be encoded, and does not repeat its call.
  const packed = attempt(() => pack(value)) ?? value;
  const text = attempt(() => writeJson(packed, false)) ?? "";
  if (Buffer.byteLength(text) <= PART_BYTES) return packed;
  const data = Buffer.from(text);
  // An interrupted try may have left the parts of another value.
  const name = digest(text, 8);
  const keys = [];
  for (let start = 0; start < data.length; start += PART_BYTES) {
    const key: string = `${name}.${keys.length}`;
    await run.note(key, data.toString("base64", start, start + PART_BYTES));
    keys.push(run.live.scope().prefix + key);
  }
  return tagged("parts", keys);
}

export function load(run: Run, stored: unknown): unknown {
  if (!isContainer(stored) || stored[TAG] !== "parts") return unpack(stored);
  const parts = (stored.value as string[]).map((key) =>
    bytes(parse(run.live.history.known(key).result, key) as string),
  );
  return unpack(parse(Buffer.concat(parts), "a large result"));
}
