// JSON that keeps the 64-bit integers of other languages exact, and rejects duplicate keys.
import { randomUUID } from "node:crypto";

// The built-in functions see a large number as a string with this prefix.
const MARK = randomUUID();
const MARKED = new RegExp(`"${MARK}([^"]+)"`, "g");
const STRING = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"`;
const SCALARS = new RegExp(String.raw`${STRING}|-?\d[\d.eE+-]*`, "g");
const KEYS = new RegExp(String.raw`(${STRING})(\s*:)?|[{}]`, "g");

export function writeJson(value: unknown, sort: boolean): string {
  const text = JSON.stringify(value, lossless);
  return (sort && text.includes("{") ? sorted(JSON.parse(text)) : text).replace(MARKED, "$1");
}

export function readJson(text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (typeof value === "object") checkKeys(text);
  if (!/(?<![\d."])\d{16}/.test(text)) return value;
  const marked = text.replace(SCALARS, (token) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${MARK}${token}"` : token,
  );
  return JSON.parse(marked, (_, field: unknown) =>
    typeof field === "string" && field.startsWith(MARK) ? BigInt(field.slice(MARK.length)) : field,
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
function lossless(key: string, value: unknown): unknown {
  if (typeof value === "bigint") return `${MARK}${value}`;
  // With an exponent, a large number is read back as a number instead of a bigint.
  if (Number.isInteger(value) && !Number.isSafeInteger(value))
    return MARK + (value as number).toExponential();
  if (typeof value === "number" && !Number.isFinite(value)) return String(value);
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    if (key || typeof value !== "function") return value;
  }
  const kind = Object.prototype.toString.call(value).slice(8, -1);
  if (kind === "Object") return value;
  throw new TypeError(`${key ? `'${key}'` : "it"} has the type ${kind}, which is not JSON`);
}

function sorted(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(sorted).join()}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([key, field]) => `${JSON.stringify(key)}:${sorted(field)}`).join()}}`;
}
