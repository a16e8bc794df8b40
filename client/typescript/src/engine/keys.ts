import { enumName, pb } from "../protocol/index.js";

export const KEY_CHARACTERS_MAX = 100;
/** Follows an operation's key in the key of the sleep after one of its tries. */
export const RETRY = "/caxton-retry-";

/** Writes each byte that a key cannot contain as a colon and two hexadecimal digits. */
export function escape(key: string): string {
  return key.replace(/[^\w.:/-]+/g, (unsafe) =>
    Buffer.from(unsafe.replace(/\p{Surrogate}/gu, "?"))
      .toString("hex")
      .replace(/../g, ":$&"),
  );
}

export function kindName(kind: pb.EntryKind): string {
  return enumName(pb.EntryKind, kind).toLowerCase();
}

/** Ends the key of the entry that takes the place of an aborted effect's outcome. */
export const ABORTED = "/caxton-aborted";

/** Returns the keys inside which this one can be nested. */
export function outerKeys(key: string): string[] {
  return [...key.matchAll(/\//g)].map(({ index }) => key.slice(0, index));
}
