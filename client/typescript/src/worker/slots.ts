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
  #claims = 0;
  readonly #waiting: (() => void)[] = [];

  constructor(
    private unused: number,
    readonly cache: RunCache,
    private readonly onChange: () => void,
  ) {}

  get free(): number {
    return Math.max(0, this.unused - this.#claims);
  }

  /** Counts a slot as taken while a cached run is being claimed. */
  reserveFor<T>(claim: Promise<T>): Promise<T> {
    this.#claims++;
    this.onChange();
    return claim.finally(() => {
      this.#claims--;
      this.onChange();
    });
  }

  /** Returns a promise if no slot is free. An `urgent` handler exceeds the limit instead. */
  take(urgent: boolean): Promise<void> | undefined {
    return this.unused-- > 0 || urgent
      ? undefined
      : new Promise((resolve) => this.#waiting.push(resolve));
  }

  release(): void {
    this.unused++;
    if (this.unused + this.#waiting.length > 0) this.#waiting.shift()?.();
    this.onChange();
  }
}
