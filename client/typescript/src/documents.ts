import type { Client } from "./client.js";
import { decode, parse, type Schema } from "./codec.js";
import { DocumentBatch, wellFormed } from "./document-batch.js";
import { withinQuota } from "./engine/pauses.js";
import { checkOptions } from "./options.js";
import type { pb } from "./protocol/index.js";
import type { Duration } from "./time.js";

const KEYS_PER_CALL = 1000;

export interface WriteOptions {
  /** The revision that the document must have. 0 requires that it does not exist. */
  ifRevision?: number;
  /** A run. The write fails once that attempt of the run has ended. */
  fencedBy?: { readonly id: string; readonly fence: number };
}

/** In both directions, a scan covers `start <= key < end`. */
export interface ScanOptions {
  start?: string;
  end?: string;
  descending?: boolean;
  limit?: number;
}

/** A stored value. Each put gives it a higher revision. */
export class StoredDocument {
  readonly key: string;
  readonly data: Buffer;
  readonly revision: number;
  readonly updated: Date;
  readonly expires: Date | undefined;

  /** @internal */
  constructor(stored: pb.Document) {
    this.key = stored.key;
    this.data = Buffer.from(stored.value);
    this.revision = stored.revision;
    this.updated = new Date(stored.updatedWallMillis);
    this.expires = stored.expiresWallMillis ? new Date(stored.expiresWallMillis) : undefined;
  }

  /** The data as plain JSON. */
  get value(): unknown {
    return parse(this.data, `document '${this.key}'`);
  }

  /** Validates the JSON data with a Standard Schema. */
  async decode<T>(schema: Schema<T>): Promise<T> {
    return decode(this.data, schema, `document '${this.key}'`);
  }
}

/** The ordered key-value store of a fleet. Reads are linearizable. */
export class Documents {
  readonly #client: Client;

  /** @internal */
  constructor(client: Client) {
    this.#client = client;
  }

  /** Stores bytes unchanged and any other value as JSON. Returns the new revision. */
  async put(
    key: string,
    value: unknown,
    options: WriteOptions & { ttl?: Duration } = {},
  ): Promise<number> {
    checkOptions(options, ["ttl", "ifRevision", "fencedBy"]);
    const batch = new DocumentBatch().put(key, value, { ttl: options.ttl });
    if (options.ifRevision !== undefined) batch.ifRevision(key, options.ifRevision);
    return (await this.#write(batch, options)).revision;
  }

  /** Deletes a document and returns whether it existed. */
  async delete(key: string, options: WriteOptions = {}): Promise<boolean> {
    checkOptions(options, ["ifRevision", "fencedBy"]);
    const batch = new DocumentBatch().delete(key);
    if (options.ifRevision !== undefined) batch.ifRevision(key, options.ifRevision);
    return (await this.#write(batch, options)).deleted > 0;
  }

  /** Applies a batch and returns the revision of its puts, or 0 for an empty batch. */
  async write(batch: DocumentBatch, options: Pick<WriteOptions, "fencedBy"> = {}): Promise<number> {
    checkOptions(options, ["fencedBy"]);
    return batch.size === 0 ? 0 : (await this.#write(batch, options)).revision;
  }

  /** Deletes the documents with a non-empty prefix, 1,000 at a time. Returns their number. */
  async deletePrefix(prefix: string): Promise<number> {
    let deleted = 0;
    for (;;) {
      const response = await this.#client.transport.call("PurgeDocuments", {
        prefix: wellFormed(prefix),
      });
      deleted += response.deleted;
      if (!response.more) return deleted;
    }
  }

  /** Returns undefined if the document does not exist or has expired. */
  async get(key: string): Promise<StoredDocument | undefined> {
    return (await this.getMany([key])).get(key);
  }

  /** Reads the documents that exist. Up to 1,000 keys and about 1 MiB are one snapshot. */
  async getMany(keys: readonly string[]): Promise<Map<string, StoredDocument>> {
    if (typeof keys === "string")
      throw new TypeError("getMany takes an array. Use get for one key");
    const unread = [...new Set(keys)].map(wellFormed);
    const found = new Map<string, StoredDocument>();
    while (unread.length > 0) {
      const request = { keys: unread.splice(0, KEYS_PER_CALL) };
      const response = await this.#client.transport.call("GetDocuments", request);
      for (const stored of response.documents) found.set(stored.key, this.#read(stored));
      unread.unshift(...response.unreadKeys);
    }
    return found;
  }

  /** Yields the documents that have the prefix, in key order. */
  async *scan(prefix = "", options: ScanOptions = {}): AsyncGenerator<StoredDocument> {
    for await (const stored of this.#list(prefix, options, false)) yield this.#read(stored);
  }

  #read(stored: pb.Document): StoredDocument {
    this.#client.transport.envelopes.require(stored.value);
    return new StoredDocument(stored);
  }

  /** Yields the keys that `scan` would find, without reading their values. */
  async *keys(prefix = "", options: ScanOptions = {}): AsyncGenerator<string> {
    for await (const stored of this.#list(prefix, options, true)) yield stored.key;
  }

  #write(batch: DocumentBatch, { fencedBy }: WriteOptions) {
    const writes = batch.writes();
    return withinQuota(() => {
      const taskFence = fencedBy && { taskId: fencedBy.id, fence: fencedBy.fence };
      return this.#client.transport.call("WriteDocuments", { writes, taskFence });
    });
  }

  async *#list(prefix: string, options: ScanOptions, keysOnly: boolean) {
    checkOptions(options, ["start", "end", "descending", "limit"]);
    const { start: startKey, end: endKey, descending, limit = Infinity } = options;
    [prefix, startKey, endKey].forEach(wellFormed);
    if (!(limit >= 0)) throw new RangeError(`limit is ${limit}, but must be at least 0`);
    for (let left = Math.floor(limit), token = ""; left > 0;) {
      const page = { size: Math.min(left, KEYS_PER_CALL), token };
      const request = { prefix, startKey, endKey, descending, keysOnly, page };
      const response = await this.#client.transport.call("ListDocuments", request);
      yield* response.documents;
      left -= response.documents.length;
      token = response.nextPageToken;
      if (!token) return;
    }
  }
}
