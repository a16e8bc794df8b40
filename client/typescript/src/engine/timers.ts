// Gives the plain timers of a handler the same place among its outcomes in every pass.
import { AsyncResource } from "node:async_hooks";
import { warn } from "../failures.js";
import type { Latch } from "../latch.js";
import type { History } from "./history.js";
import type { Item } from "./journal.js";

const PREFIX = "caxton-timer-";
// Polling loops and timeouts that are never cleared must not use up the run's entries.
const MARKERS_MAX = 500;
const NAMES_MAX = 1000;
const PRUNED_AT = 256;

/** Node.js has no public way to inspect a timer. */
export interface Timeout extends NodeJS.Timeout {
  _destroyed: boolean;
  _idleTimeout: number;
  _repeat: number | null;
  _timerArgs?: unknown[];
}

/** The timers that ended, in order, while these were the last operations delivered and begun. */
interface Marker {
  delivered: string;
  begun: string;
  names: string[];
}

interface Engine {
  hasOpenOperations(): boolean;
  hasBegun(key: string): boolean;
  /** A replay is delivering recorded outcomes, which no timer may overtake. */
  isCatchingUp(): boolean;
  advance(): void;
  write(item: Item): Latch | undefined;
}

/**
 * A replay ends a recorded timer without waiting for it. Otherwise it would wait for every timeout
 * that lost a race, and timers that began at different times would end in another order.
 */
export class Timers {
  /** The write of the last marker, on which later entries may depend. */
  written?: Latch;
  readonly #pending = new Map<string, { timer: Timeout; end: () => void }>();
  readonly #countByDuration = new Map<number, number>();
  #recorded?: Map<string, Marker[]>;
  #markers = 0;
  #next: Marker = { delivered: "", begun: "", names: [] };
  #lastEvent = "";
  #contested = false;

  constructor(
    private readonly history: History,
    private readonly engine: Engine,
  ) {}

  load(): void {
    for (const { result } of this.history.begunIn(PREFIX)) {
      const marker = JSON.parse(result.toString()) as Marker;
      const recorded = (this.#recorded ??= new Map<string, Marker[]>());
      if (!recorded.get(marker.delivered)?.push(marker)) recorded.set(marker.delivered, [marker]);
      this.#markers++;
    }
  }

  add(timer: Timeout): void {
    const millis = timer._idleTimeout;
    const callback = Reflect.get(timer, "_onTimeout");
    // A library may set a timer in only one pass, which must not rename the others.
    const count = (this.#countByDuration.get(millis) ?? 0) + 1;
    this.#countByDuration.set(millis, count);
    const name = `${this.#lastEvent} ${millis} ${count}`;
    const call = () => {
      // Its owner can still refresh it.
      Object.assign(timer, { _onTimeout: callback, _idleTimeout: millis });
      callback.apply(timer, timer._timerArgs ?? []);
    };
    timer._onTimeout = () => {
      if (this.engine.isCatchingUp()) return void timer.refresh();
      this.#contested ||= this.engine.hasOpenOperations() || this.hasPending(timer);
      if (this.#next.names.length < NAMES_MAX) this.#next.names.push(name);
      call();
    };
    this.#pending.set(name, { timer, end: this.#recorded ? AsyncResource.bind(call) : call });
    if (this.#pending.size % PRUNED_AT === 0)
      for (const [key, each] of this.#pending) if (each.timer._destroyed) this.#pending.delete(key);
    if (this.#recorded) this.engine.advance();
  }

  hasPending(except?: Timeout): boolean {
    for (const [name, { timer }] of this.#pending) {
      if (timer._destroyed) this.#pending.delete(name);
      else if (timer !== except) return true;
    }
    return false;
  }

  /** Call this before the handler begins an operation or observes an outcome. */
  before(event: "begun" | "delivered", key: string): void {
    if (this.#contested) this.#record();
    this.#contested = false;
    this.#next.names.length = 0;
    this.#next[event] = key;
    this.#lastEvent = `${event} ${key}`;
    if (this.#countByDuration.size) this.#countByDuration.clear();
  }

  /** Ends the next timer that an earlier pass saw end here, and returns whether there was one. */
  replayNext(): boolean {
    for (const { begun, names } of this.#recorded?.get(this.#next.delivered) ?? []) {
      if (begun && !this.engine.hasBegun(begun)) continue;
      for (const name of names) {
        const found = this.#pending.get(name);
        if (!found || found.timer._destroyed) continue;
        this.#pending.delete(name);
        clearTimeout(found.timer);
        // An error in the callback must not interrupt the scheduler.
        process.nextTick(found.end);
        return true;
      }
    }
    return false;
  }

  #record(): void {
    if (++this.#markers === MARKERS_MAX + 1)
      warn(
        `run ${this.history.runId} has recorded plain timers ${MARKERS_MAX} times, so later ones may end ` +
          "in another order in a replay. Use run.sleep or the timeout option of a step",
      );
    if (this.#markers > MARKERS_MAX) return;
    this.written = this.engine.write({
      key: PREFIX + this.#markers,
      step: { value: true, result: Buffer.from(JSON.stringify(this.#next)) },
      // The entry counts as nested, so no replay waits for the handler to begin it.
      origin: { turn: 1, scopeLength: PREFIX.length },
    });
  }
}
