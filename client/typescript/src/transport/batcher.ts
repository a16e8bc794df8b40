import { InvalidArgument } from "../errors.js";
import type { pb } from "../protocol/index.js";
import { refused } from "./status.js";

const ITEMS_MAX = 1000;
const BYTES_MAX = 1 << 20;

interface Entry<Item, Result> {
  item: Item;
  resolve(result: Result | Promise<Result>): void;
  reject(error: unknown): void;
}

/** Combines the items of concurrent callers. With one lane, they are applied in order. */
export class Batcher<Item, Result extends { refusal: pb.Refusal }> {
  readonly #waiting: Entry<Item, Result>[] = [];
  #scheduled = false;

  constructor(
    private readonly call: (items: Item[]) => Promise<{ results: Result[] }>,
    private freeLanes = 1,
    private readonly onRefusal: (item: Item, error: Error) => Promise<Result> = (_, error) =>
      Promise.reject(error),
  ) {}

  /** Returns the item's result, or throws its refusal. */
  add(item: Item): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ item, resolve, reject });
      this.#schedule();
    });
  }

  #schedule(): void {
    if (this.#scheduled || !this.freeLanes || !this.#waiting.length) return;
    this.#scheduled = true;
    this.freeLanes--;
    setImmediate(() => {
      this.#scheduled = false;
      void this.#send(this.#waiting.splice(0, batchSize(this.#waiting))).then(() => {
        this.freeLanes++;
        this.#schedule();
      });
    });
  }

  async #send(batch: Entry<Item, Result>[]): Promise<void> {
    try {
      const { results } = await this.call(batch.map(({ item }) => item));
      batch.forEach((entry, index) => {
        const result = results[index];
        if (!result) throw new Error("the server omitted the result of an item");
        if (Object.hasOwn(result, "refusal"))
          entry.resolve(this.onRefusal(entry.item, refused(result.refusal)));
        else entry.resolve(result);
      });
    } catch (error) {
      if (error instanceof InvalidArgument && batch.length > 1) {
        // One malformed item rejects the whole call, but must fail only its own caller.
        await this.#send(batch.slice(0, batch.length >> 1));
        await this.#send(batch.slice(batch.length >> 1));
      } else {
        for (const entry of batch) entry.reject(error);
      }
    }
  }
}

/** Returns how many of the first items fit into one request. */
export function batchSize(waiting: readonly { item: unknown }[]): number {
  let count = 0;
  let bytes = 0;
  for (const { item } of waiting) {
    bytes += estimateBytes(item);
    if (count === ITEMS_MAX || (count && bytes > BYTES_MAX)) break;
    count++;
  }
  return count;
}

/** Avoids encoding items twice. A batch that turns out to be too large is split. */
function estimateBytes(value: unknown, depth = 0): number {
  if (typeof value === "string" || value instanceof Uint8Array) return value.length + 4;
  if (typeof value !== "object" || !value || depth > 5) return 8;
  let sum = 4;
  for (const name in value) sum += estimateBytes(value[name as keyof typeof value], depth + 1);
  return sum;
}
