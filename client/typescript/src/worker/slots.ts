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
  stopsAt = Infinity;

  readonly #waiting: (() => void)[] = [];

  constructor(
    private unused: number,
    readonly cache: RunCache,
    private readonly onChange: () => void,
  ) {}

  get free(): number {
    return Math.max(0, this.unused);
  }

  /** Takes a slot for a cached run without waiting, even if that exceeds the limit. */
  reserve(): void {
    this.unused--;
    this.onChange();
  }

  /** Returns a promise if no slot is free. */
  take(): Promise<void> | undefined {
    return this.unused-- > 0 ? undefined : new Promise((resolve) => this.#waiting.push(resolve));
  }

  release(): void {
    this.unused++;
    if (this.unused + this.#waiting.length > 0) this.#waiting.shift()?.();
    this.onChange();
  }
}
