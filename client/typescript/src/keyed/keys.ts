/** Addresses one instance of a keyed agent. The Java and Python SDKs use the same conventions. */

import { createHash } from "node:crypto";

import { FinalFailure } from "../errors.js";

const PLAIN = /^(?!sha256:)[A-Za-z0-9._:/-]{1,128}$/;

export function checkedName(name: string): string {
  if (typeof name === "string" && /^[A-Za-z0-9._-]{1,128}$/.test(name)) return name;
  throw new TypeError(`the name '${name}' must have 1 to 128 characters of [A-Za-z0-9._-]`);
}

export function checkedKey(key: string): string {
  // Keys with different lone surrogates could have the same UTF-8 bytes.
  if (typeof key !== "string" || /\p{Surrogate}/u.test(key)) {
    throw new TypeError("the key of a keyed agent must be a well-formed string");
  }
  const bytes = Buffer.byteLength(key);
  if (bytes < 1 || bytes > 256)
    throw new RangeError(`the key has ${bytes} bytes, but must have 1 to 256`);
  return key;
}

/** Hashes a key that is not a valid ordering key. */
export function orderingKeyFor(key: string): string {
  return PLAIN.test(checkedKey(key))
    ? key
    : `sha256:${createHash("sha256").update(key).digest("hex")}`;
}

/** Returns a call's key. It rejects a wrong ordering key, with which calls could overlap. */
export function keyOf(label: string | undefined, orderingKey: string): string {
  const key = label ?? (PLAIN.test(orderingKey) ? orderingKey : "");
  if (!key) {
    throw new FinalFailure(
      "a call to a keyed agent needs a key. Set the task's ordering key, or its label 'key'",
    );
  }
  const expected = orderingKeyFor(key);
  if (orderingKey && orderingKey !== expected) {
    throw new FinalFailure(
      `the ordering key is '${orderingKey}', but for the key '${key}' it must be '${expected}' or empty`,
    );
  }
  return key;
}
