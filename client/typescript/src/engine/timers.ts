// Gives the plain timers of a handler or step the same place among its outcomes in every pass.
import { AsyncResource } from "node:async_hooks";
import { warn } from "../failures.js";
import type { Latch } from "../latch.js";
import type { History } from "./history.js";
import type { Item } from "./journal.js";
import { type Site, TimerSites } from "./timer-sites.js";
import { Executors, ringIn } from "./wrappers.js";

const PREFIX = "caxton-timer-";
// Polling loops and timeouts that are never cleared must not use up the run's entries.
const MARKERS_MAX = 1500;
// The rest is kept for timeouts.
const JITTER_MARKERS_MAX = 500;
const NAMES_MAX = 1000;
const PRUNED_AT = 256;
const DEADLINES_MAX = 8;

/** Node.js has no public way to inspect a timer. */
export interface Timeout extends NodeJS.Timeout {
  _destroyed: boolean;
  _idleTimeout: number;
  _repeat: number | null;
  _timerArgs?: unknown[];
}

/**
 * The last operation event before a timer was set, and the timer's index and peers since then.
 * `equals` counts all timers of a round length that the scope has set.
 */
type Name = [
  event: string,
  index: number,
  peers: number,
  millis: number,
  equals?: number,
  site?: Site | null,
];

interface Watched {
  timer: Timeout;
  millis: number;
  end: () => void;
}

/** The timers that ended, in order, while these were the last operations delivered and begun. */
interface Marker {
  delivered: string;
  begun: string;
  names: Name[];
}

interface Engine {
  hasOpenOperations(): boolean;
  hasBegun(key: string): boolean;
  /** Whether a timer of this length would overtake what an earlier pass has recorded. */
  holdsBack(millis: number, lastBegun: string): boolean;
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
  /** A timer that is set in one of these may limit a wait for a signal. */
  readonly executors = new Executors();
  /** The code is reacting to the end of a timer. */
  isRinging = false;
  readonly #pending = new Set<Timeout>();
  // A replay keeps the timers of the events that its markers name.
  readonly #byEvent = new Map<string, Watched[]>();
  readonly #equals = new Map<number, number>();
  #sites?: TimerSites<Watched>;
  #peers: { count: number; next?: string } = { count: 0 };
  #eventBeforeBegin = "";
  readonly #latest = new Map<number, Watched>();
  #recorded?: Map<string, Marker[]>;
  #markers = 0;
  #warnedAt = 0;
  #next: Marker = { delivered: "", begun: "", names: [] };
  #lastEvent = "";
  #contested = false;

  constructor(
    private readonly history: History,
    private readonly prefix: string,
    private readonly engine: Engine,
  ) {
    this.load();
  }

  load(): void {
    for (const { result } of this.history.begunIn(this.prefix + PREFIX)) {
      const marker = JSON.parse(result.toString()) as Marker;
      const recorded = (this.#recorded ??= new Map<string, Marker[]>());
      for (const key of new Set([marker.delivered, marker.begun]))
        if (!recorded.get(key)?.push(marker)) recorded.set(key, [marker]);
      for (const [event, , , , , site] of marker.names) {
        this.#byEvent.set(event, []);
        if (site) (this.#sites ??= new TimerSites()).expect(site);
      }
      this.#markers++;
    }
  }

  add(timer: Timeout): void {
    const millis = timer._idleTimeout;
    const callback = Reflect.get(timer, "_onTimeout");
    const args = timer._timerArgs;
    const event = this.#lastEvent;
    const { begun } = this.#next;
    const peers = this.#peers;
    const index = peers.count++;
    if (isRound(millis)) this.#equals.set(millis, this.#countEquals(millis) + 1);
    const executor = this.executors.running();
    const call = () => {
      this.#pending.delete(timer);
      // A replay has cleared the timer, but its owner can still refresh it.
      Object.assign(timer, { _onTimeout: callback, _idleTimeout: millis, _timerArgs: args });
      this.isRinging = true;
      const ring = () => callback.apply(timer, args ?? []);
      this.executors.calls.clear();
      if (executor) ringIn(executor, ring);
      else ring();
    };
    const watched = this.#recorded && { timer, millis, end: AsyncResource.bind(call) };
    const site = (this.#sites ??= new TimerSites()).add(watched);
    timer._onTimeout = () => {
      if (this.engine.holdsBack(millis, peers.next ?? begun)) return void timer.refresh();
      this.#contested ||=
        this.engine.hasOpenOperations() || (!this.prefix && this.hasPending(timer));
      const name: Name = [event, index, peers.count, millis, this.#countEquals(millis), site?.()];
      if (this.#next.names.push(name) === NAMES_MAX) this.#flush();
      call();
    };
    if (watched) {
      this.#byEvent.get(event)?.push(watched);
      if (isRound(millis)) this.#latest.set(millis, watched);
    }
    if (this.#pending.add(timer).size % PRUNED_AT === 0)
      for (const each of this.#pending) if (each._destroyed) this.#pending.delete(each);
    if (this.#recorded) this.engine.advance();
  }

  /** Looks only at the oldest timers, which include the handler's deadlines. */
  shortestPending(): number {
    const lengths = [];
    for (const timer of this.#pending) {
      if (timer._destroyed) this.#pending.delete(timer);
      else if (lengths.push(timer._idleTimeout) === DEADLINES_MAX) break;
    }
    return lengths.length && Math.ceil(Math.min(...lengths));
  }

  hasLonger(millis: number): boolean {
    return [...this.#pending].some((timer) => !timer._destroyed && timer._idleTimeout > millis);
  }

  hasPending(except?: Timeout): boolean {
    for (const timer of this.#pending) {
      if (timer._destroyed) this.#pending.delete(timer);
      else if (timer !== except) return true;
    }
    return false;
  }

  /** Call this before the handler begins an operation or observes an outcome. */
  before(event: "begun" | "delivered" | "inserted", key: string): void {
    this.#flush();
    if (event === "delivered") this.executors.clear();
    this.isRinging = false;
    // An operation that new code has added must not move the recorded timers.
    if (event === "inserted") {
      if (this.#lastEvent === `begun ${key}`) this.#lastEvent = this.#eventBeforeBegin;
      return;
    }
    if (event === "begun") {
      this.#eventBeforeBegin = this.#lastEvent;
      if (this.#peers.count && !this.#lastEvent.startsWith("begun")) this.#peers.next = key;
    }
    this.#next[event] = key;
    this.#lastEvent = `${event} ${key}`;
    if (this.#peers.count) this.#peers = { count: 0 };
  }

  /** Ends the next timer that an earlier pass saw end here, and returns whether there was one. */
  replayNext(): boolean {
    if (!this.#recorded) return false;
    const here = [this.#next.delivered, this.#next.begun].flatMap(
      (key) => this.#recorded!.get(key) ?? [],
    );
    for (const { delivered, begun, names } of here) {
      // New code may have removed the operation that came before.
      const removed = begun === this.#next.begun && delivered && !this.engine.hasBegun(delivered);
      if (delivered !== this.#next.delivered && !removed) continue;
      if (begun && !this.engine.hasBegun(begun)) continue;
      for (const [at, name] of names.entries()) {
        const found = this.#find(name);
        if (!found || found.timer._destroyed) continue;
        names.splice(at, 1);
        clearTimeout(found.timer);
        // An error in the callback must not interrupt the scheduler.
        process.nextTick(found.end);
        return true;
      }
    }
    return false;
  }

  /** A length may be random. An index shifts if a library sets a timer in only one of the passes. */
  #find([event, index, peers, millis, equals = 0, site]: Name): Watched | undefined {
    // New code may have removed the operation after which the timer was set. If timers are missing
    // as well, its branch may only be queued, and the latest timer is a sibling's.
    if (event && !this.engine.hasBegun(event.slice(event.indexOf(" ") + 1)))
      return this.#countEquals(millis) < equals ? undefined : this.#latest.get(millis);
    const timers = this.#byEvent.get(event)!;
    const placed = timers.length === peers ? timers[index] : undefined;
    // Another length in whole seconds suggests another timer, such as a library's timeout.
    const fits = (each?: Watched) => each && (each.millis === millis || each.millis % 1000);
    if (fits(placed)) return placed;
    const equal = timers.find((each) => each.millis === millis && !each.timer._destroyed);
    // The event differs if a sibling's operation has queued at a limiter in only one of the passes.
    const moved = site && !(equal && equal === timers[index]) ? this.#sites!.find(site) : undefined;
    if (fits(moved) && !moved!.timer._destroyed) return moved;
    // New code may have changed the length of a timeout.
    return equal ?? (isRound(millis) ? placed : undefined);
  }

  #countEquals(millis: number): number {
    return this.#equals.get(millis) ?? 0;
  }

  #flush(): void {
    if (this.#contested) this.#record();
    this.#contested = false;
    this.#next.names.length = 0;
  }

  #record(): void {
    const limit = this.#next.names.some((name) => isRound(name[3]))
      ? MARKERS_MAX
      : JITTER_MARKERS_MAX;
    if (this.#markers >= limit) {
      if (this.#warnedAt < limit)
        warn(
          `run ${this.history.runId} has recorded plain timers ${limit} times, so later ones may end ` +
            "in another order in a replay. Use run.sleep or the timeout option of a step",
        );
      this.#warnedAt = Math.max(this.#warnedAt, limit);
      return;
    }
    const key = this.prefix + PREFIX + ++this.#markers;
    const written = this.engine.write({
      key,
      step: { value: true, result: Buffer.from(JSON.stringify(this.#next)) },
      // The entry counts as nested, so no replay waits for the handler to begin it.
      origin: { turn: 1, scopeLength: this.prefix.length + PREFIX.length },
    });
    if (written) this.written = written;
  }
}

/** A length that a programmer has chosen, rather than a limiter or a random generator. */
function isRound(millis: number): boolean {
  return millis % 100 === 0;
}
