import { RetryAfter } from "../errors.js";
import { asError } from "../failures.js";
import { Latch } from "../latch.js";
import { type Init, pb } from "../protocol/index.js";
import { now } from "../time.js";
import { Activity } from "./activity.js";
import { Exchange } from "./exchange.js";
import * as gridlock from "./gridlock.js";
import { type Entry, type History, isSettled } from "./history.js";
import type { Journal } from "./journal.js";
import { recordPassed } from "./markers.js";
import { NativeJobs } from "./native-jobs.js";
import { Stall } from "./order.js";
import { type Operation, outside, type Scope } from "./scope.js";
import { limitInsertion } from "./stuck-steps.js";
import { hasRunningCode, type Host, type Pause, Pin, terms } from "./suspension.js";
import { Timers } from "./timers.js";

// A worker that is stopping or reconnecting has no stream on which the cluster reports changes.
const UNNOTIFIED_MILLIS = 200;
const ROOM_MILLIS = 500;

/** After each event of an invocation, delivers what it can and decides what to tell the cluster. */
export class Scheduler {
  readonly activity = new Activity((mayWake) => this.#onIdle(mayWake));
  readonly exchange: Exchange;
  readonly timers: Timers;
  readonly jobs = new NativeJobs(() => this.advance());
  /** The operations whose outcomes have not been delivered. */
  readonly operations = new Map<string, Operation>();
  /** Holds the error that ends the attempt. */
  readonly ended = new Latch<Error>();
  readonly closed = new Latch();
  readonly pauses: Pause[] = [];
  /** If present, it is set when no step or effect is running or about to begin. */
  drained?: Latch;
  /** The writes that need the grant, and those among them that may return an outcome. */
  holds = 0;
  writes = 0;
  /** The handler's code has advanced since the last suspension was sent. */
  stirred = false;
  beforeDelivery?: (operation: Operation) => void;
  readonly #unsettled = new Set<Scope>();
  #parked = false;
  #asked = 0;
  #alarm?: NodeJS.Timeout;
  #alarmAt = Infinity;

  constructor(
    private readonly root: Scope,
    private readonly journal: Journal,
    private readonly history: History,
    private readonly host: Host,
  ) {
    this.exchange = new Exchange(journal, history, (entry) => this.learn(entry));
    this.timers = this.timersOf(root);
  }

  timersOf(scope: Scope): Timers {
    return (scope.timers ??= new Timers(this.history, scope.prefix, {
      hasOpenOperations: () => scope.used && scope.queue.open.size > 0,
      hasBegun: (key) => scope.queue.begun.has(key),
      holdsBack: (millis, key) => {
        // A step that is tried again may still wait for its first operation.
        if (scope.closed || !(scope.used || this.history.hasEntriesIn(scope.prefix))) return false;
        if (this.#unsettled.has(scope) && scope.queue.isReplaying) return true;
        const holds = scope.queue.holdsTimer(millis, this.operations.get(key), () =>
          hasLaterDeadline(scope, millis),
        );
        if (holds) scope.restartTimeouts();
        return holds;
      },
      advance: () => this.advance(scope),
      write: (item) => {
        if (this.journal.olderCluster || scope.returned) return undefined;
        const written = this.exchange.queueUrgent(item);
        this.advance();
        return written;
      },
    }));
  }

  get pin(): Pin {
    if (this.pauses.length || hasRunningCode(this.root)) return Pin.CALL;
    return this.host.isRestless || this.timers.hasPending() ? Pin.BRANCH : Pin.NOTHING;
  }

  learn(entry: Entry): void {
    this.history.learn(entry);
    const operation = this.operations.get(entry.key);
    // The late result of an earlier try makes a question about that try needless.
    if (operation?.waitingFor && isSettled(entry)) this.exchange.unblock();
    if (operation && isSettled(entry)) this.settle(operation, entry);
  }

  /** Gives the operation its place. A step or effect reports itself when it is ready. */
  settle(operation: Operation, entry: Entry): void {
    try {
      this.journal.envelopes.requireEntry(entry);
    } catch (error) {
      return this.fail(asError(error));
    }
    // A question may be about to be asked again with other terms.
    if (operation.kind === pb.EntryKind.QUESTION && this.exchange.isQueued(entry.key)) return;
    if (operation.scope.closed) return void this.unread(operation);
    operation.scope.queue.settle(operation, this.history.number(entry));
    this.advance(operation.scope);
    if (!operation.isLocal && !operation.loaded) void outside(() => this.#load(operation, entry));
  }

  /** Gives back a signal that an abandoned wait has consumed, and returns whether it did. */
  unread(operation: Operation): boolean {
    const entry = operation.abandoned && this.history.settled(operation.key);
    if (!entry || entry.state !== pb.EffectState.DONE || entry.reused || !entry.outcome)
      return false;
    entry.state = pb.EffectState.WAITING;
    operation.ready = false;
    operation.loaded = operation.failure = undefined;
    operation.scope.queue.open.add(operation);
    this.exchange.queue({ key: entry.key, unread: true });
    this.advance();
    return true;
  }

  /** Ends the attempt. The steps and effects that are running finish and record first. */
  fail(error: Error): void {
    this.ended.set(error);
    // The next worker continues the races, so their steps get the grace period too.
    if (this.host.stopsAt < Infinity) for (const each of this.root.running) each.racing = false;
    this.root.wakeAll();
    this.advance();
  }

  close(error?: Error, abortReason?: Error): void {
    if (this.root.closed) return;
    if (error) this.ended.set(error);
    this.root.close(abortReason);
    // The cluster rejects the writes that were waiting for a grant.
    this.journal.held.set();
    clearTimeout(this.#alarm);
    this.closed.set();
  }

  notified(): void {
    this.exchange.stale ||= this.exchange.isWaiting() || this.exchange.inFlight;
    this.advance();
  }

  async resumed(outcomes: pb.RunOutcomes): Promise<void> {
    await this.exchange.receive(outcomes);
    this.#parked = false;
    this.exchange.stall = undefined;
    this.journal.paused = false;
    this.journal.resumedAt = now();
    this.journal.held.set();
    this.notified();
  }

  advance(changed?: Scope): void {
    if (this.root.closed) return;
    if (changed) this.#unsettled.add(changed);
    this.activity.request(changed?.queue.backlog ?? 0);
  }

  async #load(operation: Operation, entry: Entry): Promise<void> {
    operation.loaded = entry;
    try {
      operation.value = await operation.read?.(entry);
    } catch (error) {
      operation.failure = asError(error);
    }
    operation.ready = true;
    operation.ended.set();
    this.advance(operation.scope);
  }

  #onIdle(mayWake: boolean): void {
    if (this.root.closed) return;
    // The missing numbers belong to outcomes that have been replaced.
    if (!this.writes) this.history.completeThrough(this.exchange.through);
    if (this.jobs.isBusy) return;
    let stalls = 0;
    for (const scope of this.#unsettled) {
      scope.queue.reacting = false;
      scope.delivering = undefined;
    }
    for (const scope of this.#unsettled) {
      const over = scope.closed || (this.ended.done && !scope.owner);
      if (!over && !mayWake && scope.queue.backlog) return this.advance(scope);
      if (!over && scope.timers?.replayNext()) return this.advance(scope);
      const next = over ? Stall.IDLE : scope.queue.next(!scope.returned);
      for (const step of scope.queue.newSteps?.splice(0) ?? [])
        void outside(() => limitInsertion(step, this.closed, () => this.advance(scope)));
      if (typeof next === "object") return this.#deliver(next);
      if (next === Stall.IDLE) {
        this.#unsettled.delete(scope);
        gridlock.leave(scope.queue.number);
      }
      if (next === Stall.BEHIND) this.#waitForBranch(scope);
      if (next === Stall.EARLY) this.#wakeAt(now() + gridlock.POLL_MILLIS);
      stalls |= next;
    }
    if (this.drained?.done === false && !stalls && !this.root.running.size) {
      this.drained.set();
      this.advance();
    } else if (!this.exchange.inFlight) this.#communicate(stalls);
  }

  #waitForBranch({ queue, owner }: Scope): void {
    this.#wakeAt(Math.min(queue.deadline, now() + gridlock.POLL_MILLIS));
    const delay =
      owner || queue.holdsStep ? 0 : gridlock.delay(queue.number, queue.awaited, queue.begun);
    if (delay)
      this.fail(
        new RetryAfter(delay, "replays take turns at a shared limiter", { charged: false }),
      );
  }

  #deliver(operation: Operation): void {
    this.advance(operation.scope);
    if (this.unread(operation)) return;
    operation.scope.timers?.before(
      operation.origin.insertedAt ? "inserted" : "delivered",
      operation.key,
    );
    this.jobs.reset();
    this.beforeDelivery?.(operation);
    operation.delivered = true;
    operation.scope.delivering = operation;
    this.operations.delete(operation.key);
    for (const waiter of operation.waiters) waiter.wake();
  }

  #communicate(stalls: number): void {
    const { exchange } = this;
    const failed = this.ended.done;
    const marker = !failed && this.root.used && this.root.queue.marker;
    if (marker && stalls & Stall.CHANGED) {
      this.fail(new RetryAfter(0, `'${marker}' is new`, { charged: false }));
      exchange.discard();
      return recordPassed(exchange, marker, this.history.seen + 1);
    }
    // What the handler starts meanwhile may follow from another order.
    if (marker && !(stalls & Stall.GAP)) return;
    const hasItems = exchange.hasItems();
    const waiting = exchange.isWaiting();
    const gap = (stalls & Stall.GAP) > 0 && !this.writes;
    if (this.#parked) {
      if (this.holds || hasItems || gap || failed || (exchange.stale && !stalls))
        this.host.wanted();
      return;
    }
    if (failed && !hasItems && !this.holds && !stalls) {
      if ([...this.root.running].every((each) => each.isIdle(true))) return this.close();
    } else if (!(hasItems || gap || waiting || this.pauses.length || exchange.stall)) return;
    if (exchange.stall) this.#wakeAt(exchange.stall.end);
    const suspend = stalls || failed || this.holds ? undefined : this.#terms();
    if (waiting && !suspend && (this.journal.olderCluster || !this.host.isNotified)) {
      exchange.stale ||= now() >= this.#asked + UNNOTIFIED_MILLIS;
      this.#wakeAt(now() + UNNOTIFIED_MILLIS);
    }
    const listed = !stalls && (waiting || Boolean(suspend));
    if (hasItems || gap || suspend || (listed && exchange.stale)) void this.#send(listed, suspend);
  }

  #terms(): Init<pb.Suspend> | undefined {
    const { root, exchange, host } = this;
    const { stall } = exchange;
    const pauses = stall ? [...this.pauses, stall] : this.pauses;
    if (!(pauses.length || exchange.isWaiting()) || !root.isIdle(Boolean(stall))) return undefined;
    if (root.returned && !stall && !root.running.size) return undefined;
    const { pin } = this;
    if (this.journal.olderCluster) return pin ? undefined : terms(undefined, pin, pauses);
    // A call also keeps its grant for the grace period of a stopping worker.
    if (pin === Pin.CALL && (host.cacheSize === undefined || !host.hasRoomForCall))
      return void this.#wakeAt(now() + ROOM_MILLIS);
    const suspend = terms(host.cacheSize, pin, pauses);
    return { ...suspend, prompt: suspend.cached && host.expectsSlot };
  }

  async #send(listed: boolean, suspend?: Init<pb.Suspend>): Promise<void> {
    this.#asked = now();
    this.stirred = false;
    this.exchange.inFlight = true;
    try {
      this.#parked = await this.exchange.send(listed, suspend);
    } catch (error) {
      return this.close(asError(error));
    }
    this.exchange.inFlight = false;
    this.advance();
    if (this.#parked) this.host.parked(Boolean(suspend?.cached));
    else this.journal.held.set();
  }

  #wakeAt(time: number): void {
    if (time >= this.#alarmAt) return;
    clearTimeout(this.#alarm);
    this.#alarmAt = time;
    this.#alarm = setTimeout(
      () => {
        this.#alarmAt = Infinity;
        this.advance();
      },
      Math.max(1, time - now()),
    );
  }
}

/** Any longer timer of the scope, and any timer or wait around it, may be a deadline. */
function hasLaterDeadline({ owner, timers }: Scope, millis: number): boolean {
  if (timers?.hasLonger(millis)) return true;
  if (!owner) return false;
  const waits = [...owner.scope.queue.open].some(({ isLocal }) => !isLocal);
  return waits || hasLaterDeadline(owner.scope, 0);
}
