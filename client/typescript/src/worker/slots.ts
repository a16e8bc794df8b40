import type { Run } from "../run/run.js";
import type { RunCache } from "./run-cache.js";

/** Returns the stored form of the result. */
export type QueueHandler = (run: Run) => Promise<Buffer>;

export interface Served {
  queue: string;
  handler: QueueHandler;
  concurrency: number;
}

/** Limits one agent's running handlers. Resumed and redelivered grants need no credit. */
export class Slots {
  draining = false;
  streaming = false;
  readonly #waiting: (() => void)[] = [];

  constructor(
    public free: number,
    readonly cache: RunCache,
    private readonly onFree: () => void,
  ) {}

  /** Returns a promise if no slot is free. An `urgent` handler exceeds the limit instead. */
  take(urgent: boolean): Promise<void> | undefined {
    return this.free-- > 0 || urgent
      ? undefined
      : new Promise((resolve) => this.#waiting.push(resolve));
  }

  release(): void {
    this.free++;
    if (this.free + this.#waiting.length > 0) this.#waiting.shift()?.();
    this.onFree();
  }
}
