import { encode } from "./codec.js";
import { checkOptions } from "./options.js";
import type { Init, pb } from "./protocol/index.js";
import { millis, type Duration } from "./time.js";
import { checkPlain } from "./transport/envelopes.js";

/** @internal Keys with different lone surrogates would name the same document. */
export function wellFormed<T>(key: T): T {
  if (typeof key !== "string" || key.isWellFormed()) return key;
  throw new TypeError(
    `the document key ${JSON.stringify(key)} has half of a character. Cut text between characters`,
  );
}

/**
 * Puts and deletes that are applied atomically, and only if all conditions hold.
 * A batch has at most 1,000 keys and 2 MiB. The last put or delete of a key wins.
 */
export class DocumentBatch {
  readonly #actions = new Map<string, Init<pb.DocumentWrite>>();
  readonly #revisions = new Map<string, number>();

  /** The number of keys in this batch. */
  get size(): number {
    return this.#actions.size;
  }

  /** Stores bytes unchanged and any other value as JSON. Without a ttl, it never expires. */
  put(key: string, value: unknown, options: { ttl?: Duration } = {}): this {
    checkOptions(options, ["ttl"]);
    const ttlMillis = millis(options.ttl);
    if (options.ttl !== undefined && ttlMillis < 1) {
      throw new RangeError(`ttl is ${options.ttl}, but must be at least one millisecond`);
    }
    const data =
      value instanceof Uint8Array ? Buffer.from(value) : encode(value, `document '${key}'`);
    checkPlain(data, `document '${key}'`);
    this.#actions.set(wellFormed(key), { value: data, ttlMillis });
    return this;
  }

  delete(key: string): this {
    this.#actions.set(wellFormed(key), { delete: true });
    return this;
  }

  /** Fails the batch with RevisionMismatch unless the document has this revision. */
  ifRevision(key: string, revision: number): this {
    if (!Number.isSafeInteger(revision) || revision < 0) {
      throw new RangeError(`the revision is ${revision}, but must be an integer of at least 0`);
    }
    if (!this.#actions.has(key)) this.#actions.set(wellFormed(key), { checkOnly: true });
    this.#revisions.set(key, revision);
    return this;
  }

  /** Fails the batch with RevisionMismatch if the document exists. */
  ifAbsent(key: string): this {
    return this.ifRevision(key, 0);
  }

  /** @internal */
  writes(): Init<pb.DocumentWrite>[] {
    return Array.from(this.#actions, ([key, action]) => ({
      ...action,
      key,
      expectedRevision: this.#revisions.get(key),
    }));
  }
}
