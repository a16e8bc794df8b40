import { Pin } from "../engine/suspension.js";

export const CACHED_RUNS_DEFAULT = 1000;
export const CACHED_BYTES_DEFAULT = 256 << 20;
const IDLE_MILLIS = 60_000;
// The other branches of a run behind a limiter may hold limiters too.
const BRANCH_MILLIS = 600_000;
const RESTLESS_MAX = 10_000;

export interface Cached {
  readonly pin: Pin;
  readonly hasTimers: boolean;
  /** Must remove the run from the cache. */
  evict(): void;
}

/** Bounds the suspended handlers of a worker. Each pin has its own limit. */
export class RunCache {
  /** The tasks whose handlers advanced after they were unwound, and would do so again. */
  readonly restless = new Set<string>();
  readonly #byPin = [Pin.NOTHING, Pin.BRANCH, Pin.CALL].map(
    () => new Map<Cached, NodeJS.Timeout>(),
  );
  // Only these calls may be evicted, so that a burst of short waits repeats nothing.
  readonly #oldCalls = new Set<Cached>();
  readonly #pinnedMax: number;
  // The history sizes of the handlers that are not pinned, oldest first.
  readonly #sizes = new Map<Cached, number>();
  #bytes = 0;

  constructor(
    readonly size: number,
    private readonly bytesMax: number,
  ) {
    this.#pinnedMax = Math.max(size, CACHED_RUNS_DEFAULT);
  }

  get hasRoomForCall(): boolean {
    return this.#byPin[Pin.CALL]!.size - this.#oldCalls.size < this.#pinnedMax;
  }

  add(run: Cached, bytes: number): void {
    const { pin } = run;
    const age = () => {
      if (pin === Pin.CALL) this.#oldCalls.add(run);
      else if (!run.hasTimers) run.evict();
    };
    const runs = this.#byPin[pin]!.set(
      run,
      setInterval(age, pin === Pin.BRANCH ? BRANCH_MILLIS : IDLE_MILLIS).unref(),
    );
    if (pin === Pin.NOTHING) {
      this.#sizes.set(run, bytes);
      this.#bytes += bytes;
    }
    while (this.#bytes > this.bytesMax)
      (bytes > this.bytesMax ? run : this.#sizes.keys().next().value!).evict();
    for (const oldest of pin === Pin.CALL ? this.#oldCalls : runs.keys()) {
      if (runs.size <= (pin === Pin.NOTHING ? this.size : this.#pinnedMax)) break;
      oldest.evict();
    }
  }

  remove(run: Cached): void {
    this.#oldCalls.delete(run);
    this.#bytes -= this.#sizes.get(run) ?? 0;
    this.#sizes.delete(run);
    for (const runs of this.#byPin) {
      clearInterval(runs.get(run));
      runs.delete(run);
    }
  }

  markRestless(taskId: string): void {
    if (this.restless.add(taskId).size > RESTLESS_MAX)
      this.restless.delete(this.restless.keys().next().value!);
  }
}
