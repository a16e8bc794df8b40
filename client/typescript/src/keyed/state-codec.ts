import { decode, encode, parse, type Schema } from "../codec.js";
import { isSame } from "../equality.js";
import { PayloadError } from "../errors.js";
import { isContainer } from "../json.js";
import { LongDecimal } from "../long-decimal.js";
import { isTemporal } from "../time.js";

/** Converts a keyed agent's state to and from JSON, and rejects conversions that lose data. */
export class StateCodec<S> {
  readonly initialData: Buffer;
  readonly #initial: S;

  constructor(
    initial: S,
    private readonly schema: Schema<S> | undefined,
    private readonly what: string,
  ) {
    this.initialData = this.encode(initial);
    this.#initial = clone(initial);
  }

  initial(): S {
    return clone(this.#initial);
  }

  /** Keeps the order of fields, which a handler can observe. */
  encode(state: S): Buffer {
    return encode(state, this.what, false);
  }

  /** Rejects fields that the schema strips, because writing the state back would delete them. */
  async decode(data: Buffer): Promise<S> {
    const state = await decode(data, this.schema, this.what);
    const path =
      this.schema && findLoss(parse(data, this.what), state, (_, read) => read !== undefined);
    if (path) throw new PayloadError(`${this.what} has the field ${path}, which its schema lacks`);
    return state;
  }

  /** Throws PayloadError if the encoded state would be read back as something else. */
  async verify(state: S, data: Buffer): Promise<void> {
    const path = findLoss(state, await this.decode(data), (a, b) => a === b || isSame(a, b));
    if (path) {
      throw new PayloadError(
        `${this.what} would be read back with a different value at ${path}. Use plain JSON values,` +
          " or give the agent a schema that restores this one",
      );
    }
  }
}

/** Returns the path of the first value in `written` that `read` has not kept. */
function findLoss(
  written: unknown,
  read: unknown,
  kept: (written: unknown, read: unknown) => boolean,
  path = "$",
): string | undefined {
  if (written === undefined) return undefined;
  if (!isContainer(written) || !isContainer(read)) return kept(written, read) ? undefined : path;
  for (const [name, value] of Object.entries(written)) {
    const loss = findLoss(value, read[name], kept, `${path}.${name}`);
    if (loss) return loss;
  }
  return undefined;
}

/** structuredClone alone would turn a Buffer into a Uint8Array, and reject a Temporal value. */
export function clone<T>(value: T, copies = new Map<unknown, object>()): T {
  if (typeof value !== "object" || !value) return value;
  if (Buffer.isBuffer(value)) return Buffer.from(value) as T;
  if (value instanceof LongDecimal || isTemporal(value)) return value;
  if (!isContainer(value)) return structuredClone(value);
  if (!copies.has(value)) {
    // A spread keeps a field named __proto__.
    const copy = (Array.isArray(value) ? [...value] : { ...value }) as Record<string, unknown>;
    copies.set(value, copy);
    for (const key of Object.keys(copy)) copy[key] = clone(copy[key], copies);
  }
  return copies.get(value) as T;
}
