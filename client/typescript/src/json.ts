// JSON that keeps long numbers exact, and rejects duplicate keys. What JSON cannot express is marked
// with whitespace, which other parsers skip and which no string in a user's data can produce.
import { randomUUID } from "node:crypto";
import { types } from "node:util";

import { isRounded, LongDecimal } from "./long-decimal.js";

const UNDEFINED = "null \t ";
const NOT_A_BUFFER = '"Buffer" \t ';
const HIDDEN = '" \t\t :';
const UNSET = '" \t :';
const PYTHON_NOTE = '"$python" \t :';
// The model clients attach these without listing them, which keeps them out of the next request.
const HIDDEN_NAMES = ["_request_id", "parsed_output"];

// The built-in functions see a special value as a string with this prefix, and a hidden member as a
// key with this suffix.
const MARK = randomUUID();
const UNSET_SUFFIX = randomUUID();
const MARKED = new RegExp(`"${MARK}([^"]+)"`, "g");
const TOKENS: Record<string, string> = {
  undefined: UNDEFINED,
  Buffer: NOT_A_BUFFER,
};
const MAYBE_LONG = /(?<![\w."])\d(?:[\d.]{15,}(?:e[+-]?\d+)?|[\d.]*e[+-]?\d{3,}\b)/gi;
const STRING = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"`;
const SCALARS = new RegExp(String.raw`${STRING}|-?\d[\d.eE+-]*`, "g");
const KEYS = new RegExp(String.raw`(${STRING})(\s*:)?|[{}]`, "g");

/** What a Python sender knew about an object beyond its members. */
export const senderHints = new WeakMap<object, { className?: string; unset: string[] }>();

export function writeJson(value: unknown, sort: boolean): string {
  const text = JSON.stringify(value, lossless);
  const ordered = sort && text.includes("{") ? sorted(JSON.parse(text)) : text;
  if (!ordered.includes(MARK)) return ordered;
  return ordered
    .replaceAll(`${MARK}":`, HIDDEN)
    .replace(MARKED, (_, token: string) => TOKENS[token] ?? token);
}

export function readJson(text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (typeof value === "object") checkKeys(text);
  if (!/\t|"Buffer"/.test(text) && !text.match(MAYBE_LONG)?.some(isLong)) return value;
  const marked = text
    .replace(SCALARS, (token) =>
      !token.startsWith('"') && isLong(token) ? `"${MARK}${token}"` : token,
    )
    .replaceAll(PYTHON_NOTE, `"${MARK}":`)
    .replaceAll(UNSET, `${UNSET_SUFFIX}":`)
    .replaceAll(HIDDEN, `${MARK}":`)
    .replaceAll(UNDEFINED, `"${MARK}undefined"`)
    .replaceAll(`":${NOT_A_BUFFER}`, `":"${MARK}Buffer"`);
  return revive(JSON.parse(marked));
}

export function isContainer(value: unknown): value is Record<string, unknown> {
  if (typeof value !== "object" || value === null) return false;
  // Jest runs code in another realm, which has its own Object.prototype.
  const prototype: unknown = Object.getPrototypeOf(value);
  return Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null;
}

function isLong(token: string): boolean {
  if (/^-?\d+$/.test(token)) return !Number.isSafeInteger(Number(token));
  return String(Number(token)) !== token && isRounded(token);
}

function revive(value: unknown): unknown {
  if (typeof value === "string" && value.startsWith(MARK)) {
    const token = value.slice(MARK.length);
    if (token in TOKENS) return token === "undefined" ? undefined : token;
    return /^-?\d+$/.test(token) ? BigInt(token) : new LongDecimal(token);
  }
  if (Array.isArray(value)) return value.map(revive);
  if (!isContainer(value)) return value;
  if (looksLikeBuffer(value)) {
    // A program may also read the members of the JSON form.
    const members = {
      type: { value: value.type },
      data: { value: value.data },
    };
    return Object.defineProperties(Buffer.from(value.data as number[]), members);
  }
  return reviveMembers(withHints(value));
}

function withHints(marked: Record<string, unknown>): Record<string, unknown> {
  const note = marked[MARK] as { name?: string; class?: string } | undefined;
  const name = (key: string) => key.replace(UNSET_SUFFIX, "");
  const unset = Object.keys(marked)
    .filter((key) => key.endsWith(UNSET_SUFFIX))
    .map(name);
  if (!note && !unset.length) return marked;
  const value = Object.fromEntries(Object.entries(marked).map(([key, item]) => [name(key), item]));
  senderHints.set(value, { className: note?.name ?? note?.class?.split(/[:.]/).at(-1), unset });
  return value;
}

function reviveMembers(value: Record<string, unknown>): unknown {
  for (const [key, field] of Object.entries(value)) {
    if (!key.endsWith(MARK)) value[key] = revive(field);
    else if (Reflect.deleteProperty(value, key) && key !== MARK) {
      const hidden = {
        value: revive(field),
        writable: true,
        configurable: true,
      };
      Object.defineProperty(value, key.slice(0, -MARK.length), hidden);
    }
  }
  return value;
}

function looksLikeBuffer(value: Record<string, unknown>): boolean {
  return (
    value.type === "Buffer" &&
    Object.values(value).filter((field) => field !== undefined).length === 2 &&
    Array.isArray(value.data) &&
    value.data.every((byte) => typeof byte === "number" && byte === (byte & 255))
  );
}

function checkKeys(text: string): void {
  const objects: Set<string>[] = [];
  for (const [token, quoted, colon] of text.matchAll(KEYS)) {
    if (token === "{") objects.push(new Set());
    else if (token === "}") objects.pop();
    else if (quoted && colon) {
      const key = quoted.includes("\\") ? (JSON.parse(quoted) as string) : quoted.slice(1, -1);
      if (objects.at(-1)?.has(key)) throw new SyntaxError(`duplicate key '${key}'`);
      objects.at(-1)?.add(key);
    }
  }
}

/** Rejects what JSON.stringify would silently empty, such as a Map, a Response or a promise. */
function lossless(this: Record<string, unknown>, key: string, value: unknown): unknown {
  if (typeof value === "string") return value;
  if (typeof value === "bigint") return `${MARK}${value}`;
  // With an exponent, a large number is read back as a number instead of a bigint.
  if (Number.isInteger(value) && !Number.isSafeInteger(value))
    return MARK + (value as number).toExponential();
  if (typeof value === "number" && !Number.isFinite(value)) return String(value);
  if (value === undefined) return Array.isArray(this) ? `${MARK}undefined` : value;
  if (value === null && !types.isDate(this[key])) return value;
  if (typeof value === "number" || typeof value === "boolean" || Array.isArray(value)) return value;
  // A method is not part of an object's data.
  if (typeof value === "function" && key && !Array.isArray(this)) return value;
  if (value instanceof LongDecimal) return MARK + value.text;
  if ((JSON as JSON & { isRawJSON(value: unknown): boolean }).isRawJSON(value)) {
    const { rawJSON } = value as { rawJSON: string };
    return rawJSON.startsWith('"') ? JSON.parse(rawJSON) : MARK + rawJSON;
  }
  const kind = value ? Object.prototype.toString.call(value).slice(8, -1) : "Invalid Date";
  if (kind === "Object") return withMarks(value as Record<string, unknown>, this[key]);
  throw new TypeError(
    `${key ? `'${key}'` : "it"} has the type ${kind}, which is not JSON. Convert it to a plain object, an array, a string or a Buffer`,
  );
}

function withMarks(object: Record<string, unknown>, original: unknown): unknown {
  if (looksLikeBuffer(object) && !Buffer.isBuffer(original))
    return { ...object, type: `${MARK}Buffer` };
  let marked = object;
  for (const name of HIDDEN_NAMES) {
    if (name in object && Object.getOwnPropertyDescriptor(object, name)?.enumerable === false) {
      marked = { ...marked, [name + MARK]: object[name] };
    }
  }
  return marked;
}

function sorted(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(sorted).join()}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([key, field]) => `${JSON.stringify(key)}:${sorted(field)}`).join()}}`;
}
