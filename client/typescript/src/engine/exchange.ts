import { FinalFailure, InvalidArgument, QuotaExceeded } from "../errors.js";
import { Latch } from "../latch.js";
import { type Init, pb } from "../protocol/index.js";
import { now } from "../time.js";
import { batchSize } from "../transport/batcher.js";
import { refused } from "../transport/status.js";
import { type Entry, type History, isSettled } from "./history.js";
import type { Item, Journal } from "./journal.js";
import type { Operation } from "./scope.js";
import type { Pause } from "./suspension.js";

// The cluster settles children and questions whether or not they are listed.
const EAGER_KINDS = [pb.EntryKind.CHILD, pb.EntryKind.QUESTION];
const EAGER_LISTED_MAX = 32;
const SLEEPS_LISTED_MAX = 256;

/** Tells the cluster what a handler starts and waits for, with one request at a time. */
export class Exchange {
  inFlight = false;
  /** The cluster may not know what the handler waits for. */
  stale = false;
  /** The outcomes that the cluster itself has recorded are known up to this number. */
  through = 0;
  /** Set when everything that was queued so far has been written. */
  written?: Latch;
  /** The last write that the handler regards as done, and that later calls must follow. */
  promised?: Latch;
  /** Present while a quota rejects the first queued item. */
  stall?: Pause;
  /** Set, and replaced, when items that waited for a budget or a person may succeed. */
  unblocked = new Latch();
  blocked = 0;
  /** Counts the waiters of each operation. */
  readonly watched = new Map<Operation, number>();
  readonly #lazy = new Set<Operation>();
  readonly #queued: { item: Item; written: Latch }[] = [];
  /** The queued items that may overtake those which a quota holds back. */
  readonly #urgent = new Map<Item, Latch>();

  constructor(
    private readonly journal: Journal,
    private readonly history: History,
    private readonly learn: (entry: Entry) => void,
  ) {}

  queue(item: Item, promised = false): void {
    this.#queued.push({ item, written: (this.written = new Latch()) });
    if (promised) this.promised = this.written;
  }

  /** For a value on which running calls wait. The latch is set when this item has been written. */
  queueUrgent(item: Item): Latch {
    const written = new Latch();
    this.queue(item);
    this.#urgent.set(item, written);
    this.written!.onDone(() => written.set());
    return written;
  }

  /** Call this only between requests. */
  discard(): void {
    for (const { written } of this.#queued.splice(0)) written.set();
    this.#urgent.clear();
  }

  isQueued(key: string): boolean {
    return this.#queued.some(({ item }) => item.key === key);
  }

  hasItems(): boolean {
    if (this.stall && this.stall.end <= now()) this.stall = undefined;
    return (this.stall ? this.#urgent.size : this.#queued.length) > 0;
  }

  watch(operation: Operation, change: 1 | -1): void {
    const count = (this.watched.get(operation) ?? 0) + change;
    if (count) this.watched.set(operation, count);
    else this.watched.delete(operation);
    if (!count) this.#lazy.delete(operation);
    else if (!EAGER_KINDS.includes(operation.kind)) this.#lazy.add(operation);
    this.stale ||= !operation.loaded;
  }

  isWaiting(): boolean {
    return this.watched.size + this.blocked > 0;
  }

  /** Returns whether the run is now suspended. A single item also carries the wait. */
  async send(listed: boolean, suspend?: Init<pb.Suspend>): Promise<boolean> {
    if (this.stall && this.#urgent.size) return this.#overtake().then(() => false);
    const count = this.stall ? 0 : batchSize(this.#queued);
    const items = this.#queued.slice(0, count).map(({ item }) => item);
    const [first] = items;
    const waits = !first || (listed && this.#queued.length === 1 && !first.spending && !first.step);
    if (waits) items[0] = { ...first, awaits: this.#wait(first?.key, listed, suspend) };
    let rejected = -1;
    try {
      const results = await this.journal.sendInOrder(items);
      rejected = results.findIndex((result) => Object.hasOwn(result, "refusal"));
      const { outcomes } = results[0]!;
      await this.receive(outcomes, results.slice(0, rejected < 0 ? count : rejected));
      if (rejected >= 0) throw refused(results[rejected]!.refusal);
      this.stale ||= !waits;
      return outcomes.suspended;
    } catch (error) {
      if (error instanceof InvalidArgument) {
        const culprit = items[rejected] ?? items[Number(/\d+/.exec(error.field))] ?? first;
        throw new FinalFailure(`'${culprit?.key ?? "spent"}' was rejected: ${error.message}`);
      }
      if (!(error instanceof QuotaExceeded)) throw error;
      this.stall = { reason: error.message, end: now() + error.asRetry().delay };
      this.stale = true;
      return false;
    }
  }

  async receive(outcomes: pb.RunOutcomes, written: pb.RunResult[] = []): Promise<void> {
    const entries = new Map<string, Entry>();
    for (const [index, { effect }] of written.entries()) {
      const { key, origin, step } = this.#queued[index]!.item;
      // The response to a recorded value has only what the request does not.
      if (step && !effect.key && effect.outcome)
        Object.assign(effect, { key, origin, result: step.result, kind: pb.EntryKind.VALUE });
      if (effect.key) entries.set(effect.key, effect);
    }
    for (const entry of outcomes.entries) {
      const known = this.history.entries.get(entry.key)?.outcome ?? 0;
      if (entries.has(entry.key) || !known || known < entry.outcome) entries.set(entry.key, entry);
    }
    const short = [...entries.values()].filter((entry) => entry.truncated && isSettled(entry));
    for (const entry of await this.journal.read(short.map(({ key }) => key)))
      entries.set(entry.key, entry);
    const done = this.#queued.splice(0, written.length);
    for (const entry of entries.values()) this.learn(entry);
    this.through = Math.max(this.through, outcomes.through);
    this.stale ||= outcomes.entries.length > 0;
    if (outcomes.unblocked) this.unblock();
    for (const { item, written } of done) {
      this.#urgent.delete(item);
      written.set();
    }
  }

  unblock(): void {
    this.unblocked.set();
    this.unblocked = new Latch();
  }

  /** The items stay queued, because writing a value again is harmless and a quota may reject it. */
  async #overtake(): Promise<void> {
    const urgent = [...this.#urgent];
    this.#urgent.clear();
    this.stale = true;
    try {
      for (const [item, written] of urgent) {
        await this.journal.send(item);
        // The next try of a step looks for its timers in the history.
        this.learn((await this.journal.read([item.key!]))[0]!);
        written.set();
      }
    } catch (error) {
      if (!(error instanceof QuotaExceeded)) throw error;
    }
  }

  /** Omits the sleeps that cannot end first. */
  #earliest(waits: Operation[]): Operation[] {
    if (waits.length <= SLEEPS_LISTED_MAX) return waits;
    const due = ({ key }: Operation) => this.history.entries.get(key)?.dueWallMillis ?? 0;
    const sleeps = waits.filter(({ kind }) => kind === pb.EntryKind.SLEEP);
    const later = new Set(sleeps.sort((a, b) => due(a) - due(b)).slice(SLEEPS_LISTED_MAX));
    return waits.filter((each) => !later.has(each));
  }

  #wait(
    starting: string | undefined,
    listed: boolean,
    suspend?: Init<pb.Suspend>,
  ): Init<pb.AwaitOutcomes> {
    const wait = { seen: this.history.seen, blocked: this.blocked > 0 };
    this.stale = !listed && this.isWaiting();
    if (!listed) return wait;
    const isOpen = ({ key }: Operation) =>
      key === starting || this.history.entries.get(key)?.state === pb.EffectState.WAITING;
    const lazy = [...this.#lazy].filter(isOpen);
    const eager: Operation[] = [];
    for (const operation of this.watched.keys()) {
      if (eager.length === EAGER_LISTED_MAX && !this.journal.olderCluster) break;
      if (!this.#lazy.has(operation) && isOpen(operation)) eager.push(operation);
    }
    const keys = [...withoutSuperseded(this.#earliest(lazy)), ...eager].map(({ key }) => key);
    if (suspend && (keys.length || wait.blocked || suspend.wakeMillis))
      this.journal.held = new Latch();
    else suspend = undefined;
    return { ...wait, keys, more: eager.length === EAGER_LISTED_MAX, suspend };
  }
}

/** The latest turn's wait gets a signal, because an earlier one may have lost a race. */
function withoutSuperseded(waits: Operation[]): Operation[] {
  const chosen = new Map<string, Operation["signal"]>();
  for (const { signal } of waits)
    if (signal && signal.turn > (chosen.get(signal.name)?.turn ?? -1))
      chosen.set(signal.name, signal);
  const isChosen = ({ signal }: Operation) => !signal || chosen.get(signal.name) === signal;
  // A wait times out only while it is listed.
  return [
    ...waits.filter(isChosen),
    ...waits.filter((each) => !isChosen(each) && each.signal?.timed),
  ];
}
