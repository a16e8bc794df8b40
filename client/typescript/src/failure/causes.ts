// Captures an error as data without credentials, and builds an equivalent one from that data.

import { inspect, types } from "node:util";

import * as errors from "../errors.js";
import { attempt, classNames, get, headerEntries, statusOf, text } from "./responses.js";

const DEPTH_MAX = 6;
const SECRET =
  /header|^_*(req|request.*body.*|request|config|options|env|auth|pwd)$|authorization|cookie|credential|passw|passphrase|secret|token$|bearer|jwt|signature|(api|access|private).?key/i;
const URL_SECRETS = /(?<=:\/\/)[^/]*@|\?.*/g;
const SAFE_HEADER = /^retry-after|^content-type$|ratelimit|request-?id$/;
const RESPONSE_FIELDS = ["status", "statusCode", "statusText", "ok", "headers", "data"];
// JavaScript cannot find other classes by name; see matchRecordedClasses.
const CLASSES = new Map<string, { prototype: Error }>(
  Object.entries({
    ...errors,
    AggregateError,
    DOMException,
    EvalError,
    RangeError,
    ReferenceError,
    SuppressedError,
    SyntaxError,
    TypeError,
    URIError,
  }),
);

const recordedClasses = new WeakMap<object, string[]>();

function isError(value: unknown): value is Error {
  return types.isNativeError(value) || classNames(value).includes("Error");
}

export function typeOf(error: unknown): string {
  if (!isError(error)) return "Error";
  // Many subclasses leave `name` as they inherited it.
  const name = text(error, "name");
  const classes = classNames(error);
  return (classes.includes(name) && classes[0]) || name || "Error";
}

export function messageOf(error: unknown): string {
  if (isError(error)) return text(error, "message");
  return attempt(() => inspect(decode(encode(error, 2048, 0)))) ?? "";
}

/** Keeps the properties that are plain data of up to `size` characters. */
export function capture(error: unknown, size: number, depth = 0): object {
  // A thrown value that is not an error becomes the cause of one.
  const source = isError(error) ? error : { cause: error };
  const names = [...Object.keys(source), "name", "code", "status", "cause", "errors", "issues"];
  if (text(source, "name") === "SuppressedError") names.push("error", "suppressed");
  // Zod implements `instanceof` with a set of names.
  const traits = get(source, "_zod.traits");
  return {
    classes: classNames(source),
    zod: traits instanceof Set ? Array.from(traits, String) : undefined,
    properties: encodeAll(source, names, size, depth),
  };
}

export function rebuild(type: string, message: string, data?: unknown): Error {
  const name = type || "Error";
  const names = (get(data, "classes") ?? [name]) as string[];
  const base = names.map((each) => CLASSES.get(each)).find(Boolean) ?? Error;
  const error = Object.setPrototypeOf(new Error(message), base.prototype) as Error;
  const define = (key: string, value: unknown, enumerable = false) =>
    Object.defineProperty(error, key, { value, enumerable, writable: true, configurable: true });
  if (!names.every((each) => CLASSES.has(each) || each === "Error" || each === "Object"))
    matchRecordedClasses(error, names);
  if (error.constructor.name !== name)
    define("constructor", { [name]: class extends Error {} }[name]);
  define("name", name);
  const traits = get(data, "zod");
  if (Array.isArray(traits)) define("_zod", { traits: new Set(traits) });
  define("stack", `${name}: ${message}`);
  for (const [key, value] of Object.entries(decode(get(data, "properties")) ?? {})) {
    define(key, value, !["name", "cause", "errors"].includes(key));
  }
  return error;
}

/** Lets `instanceof` compare a rebuilt error by class name, which is the same in every process. */
function matchRecordedClasses(error: Error, names: string[]): void {
  recordedClasses.set(error, names);
  if (Object.hasOwn(Error, Symbol.hasInstance)) return;
  Reflect.defineProperty(Error, Symbol.hasInstance, {
    configurable: true,
    writable: true,
    value(this: ErrorConstructor, value: object): boolean {
      return (
        Function.prototype[Symbol.hasInstance].call(this, value) ||
        (recordedClasses.get(value)?.includes(this.name) ?? false)
      );
    },
  });
}

function encodeAll(source: object, names: string[], size: number, depth: number): object {
  const entries = [...new Set(names)].map((name): [string, unknown] => [
    name,
    attempt(() => {
      const value: unknown = Reflect.get(source, name);
      if (name === "headers" && value && statusOf(source)) {
        const safe = headerEntries(value).filter(([header]) => SAFE_HEADER.test(header));
        return value instanceof Headers ? ["headers", ...safe] : Object.fromEntries(safe);
      }
      if (SECRET.test(name) || name === "stack") return undefined;
      const encoded = encode(value, size, depth + 1);
      return JSON.stringify(encoded).length <= size ? encoded : undefined;
    }),
  ]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

function encode(value: unknown, size: number, depth: number): unknown {
  if (typeof value === "string")
    return /^[\w+]+:\/\//.test(value) ? value.replace(URL_SECRETS, "") : value;
  if (typeof value === "bigint") return ["bigint", String(value)];
  if (typeof value !== "object" || value === null) return value;
  if (depth > DEPTH_MAX) return undefined;
  if (value instanceof Date) return ["date", value.getTime()];
  if (Array.isArray(value)) return ["list", ...value.map((each) => encode(each, size, depth + 1))];
  if (isError(value)) {
    return [
      "error",
      typeOf(value),
      messageOf(value).slice(0, size / 4),
      capture(value, size / 2, depth),
    ];
  }
  // A large body must not displace the status.
  if (statusOf(value) && "headers" in value)
    return encodeAll(value, RESPONSE_FIELDS, size / 2, depth);
  return classNames(value).length > 1
    ? undefined
    : encodeAll(value, Object.keys(value), size, depth);
}

function decode(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (!Array.isArray(value)) {
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, decode(each)]));
  }
  const [tag, ...items] = value as unknown[];
  if (tag === "bigint") return BigInt(items[0] as string);
  if (tag === "date") return new Date(items[0] as number);
  if (tag === "headers") return new Headers(items as [string, string][]);
  if (tag === "error") return rebuild(...(items as [string, string, unknown]));
  return items.map(decode);
}
