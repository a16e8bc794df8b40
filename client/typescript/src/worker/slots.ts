import type { Latch } from "../latch.js";
import type { Init, pb } from "../protocol/index.js";
import type { Run } from "../run/run.js";
import { now } from "../time.js";
import type { RunCache } from "./run-cache.js";

// This often, new tasks get a moment to take a slot, so that looping runs cannot starve them.
const YIELD_EVERY_MILLIS = 250;
const YIELD_MILLIS = 100;

/** Returns the stored form of the result. */
export type QueueHandler = (run: Run) => Promise<Buffer>;

export interface Served {
  queue: string;
  handler: QueueHandler;
  concurrency: number;
  /** The options that its function, or each of its methods, declares. */
  functions: Init<pb.NewTask>[];
  version?: string;
  keyed?: boolean;
}

/** Limits one agent's running handlers. Resumed and redelivered grants need no credit. */
export class Slots {
  draining = false;
  streaming = false;
  stopsAt = Infinity;
  releasedAt = 0;
  /** Woken handlers, which get a slot before new tasks do. */
  readonly resuming = new Set<Latch>();

  readonly #waiting: (() => void)[] = [];
  readonly #size: number;
  #yieldedAt = 0;

  constructor(
    private unused: number,
    readonly cache: RunCache,
    private readonly onChange: () => void,
  ) {
    this.#size = unused;
  }

  /** Whether so many slots are free that other runs will hardly take them all soon. */
  get hasSpare(): boolean {
    return 2 * this.unused > this.#size;
  }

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
    this.releasedAt = now();
    this.unused++;
    if (this.unused + this.#waiting.length > 0) this.#waiting.shift()?.();
    if (this.resuming.size && this.releasedAt - this.#yieldedAt > YIELD_EVERY_MILLIS) {
      this.#yieldedAt = this.releasedAt;
      setTimeout(() => this.#handOver(), YIELD_MILLIS);
    } else this.#handOver();
    this.onChange();
  }

  #handOver(): void {
    const [slot] = this.resuming;
    if (!slot || !this.free) return;
    this.resuming.delete(slot);
    this.reserve();
    slot.set();
  }
}
