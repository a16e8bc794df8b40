// Decides which outcome the code of one scope observes next.
import { Latch } from "../latch.js";
import { pb } from "../protocol/index.js";
import { AddedWaits } from "./added-waits.js";
import { BranchEnds } from "./branch-ends.js";
import { now } from "../time.js";
import { isBusy, isQueued, isQueuedFirst, nameOf, noteBegun, watch } from "./contention.js";
import type { Entry, History } from "./history.js";
import * as loweredLimits from "./lowered-limits.js";
import { PassedBranches } from "./passed-branches.js";
import { Stragglers } from "./stragglers.js";

// How long a replay waits for a recorded operation whose branch may be behind a lock or a timer.
const PATIENCE_MILLIS = 5000;
const SEQUENTIAL_PATIENCE_MILLIS = 100;
const QUEUED_MILLIS = 1000;
const HOLDING_MILLIS = 15_000;
const INSERTED_MILLIS = 60_000;
const LAG_MILLIS_MAX = 2 ** 30;

/** An operation's place in the order. */
export interface Ticket {
  readonly key: string;
  readonly isLocal: boolean;
  readonly kind: pb.EntryKind;
  origin: pb.Origin;
  /** The number of its outcome, once that is known. */
  number?: number;
  /** The outcome is final and has been decoded. */
  ready: boolean;
  /** The failure after which it tries again. A late response can still report that one. */
  superseded?: number;
  /** Unset while a replay keeps the operation from acting. */
  admitted?: Latch;
  /** The recorded effect whose place it takes because something unrecorded went differently. */
  displaces?: string;
  /** Its origin has been sent, and can no longer change. */
  isPlaced?: boolean;
  /** An inserted step that has held back the other outcomes for too long. */
  isOverdue?: boolean;
  /** How long a wait holds up its caller, if that does not depend on other operations. */
  pauseMillis?: number;
  /** For how long added waits had held up its turn when it began. */
  heldMillis?: number;
  readonly isAwaited: boolean;
}

/** Why nothing can be delivered. The values are bits. */
export enum Stall {
  IDLE = 0,
  /** An operation is still decoding its outcome, or deciding whether to try again. */
  LOADING = 1,
  /** The cluster has an earlier outcome that the worker has not seen. */
  GAP = 2,
  /** The code may yet begin a recorded operation, until `DeliveryQueue.deadline`. */
  BEHIND = 4,
  /** New code has added `DeliveryQueue.marker`, and waiting for it may have changed the order. */
  CHANGED = 8,
  /** A straggler may come before the next outcome. */
  EARLY = 16,
}

let count = 0;

/**
 * Delivers outcomes by number, each after the operations that began before it in the history.
 * A recorded operation that the code no longer begins is skipped.
 */
export class DeliveryQueue<T extends Ticket> {
  readonly open = new Set<T>();
  readonly begun = new Set<string>();
  readonly number = ++count;
  /** The key for which the replay is behind. */
  awaited = "";
  deadline = 0;
  /** The last signal that was taken. A wait that new code has added can put it beyond `position`. */
  lastSignal = 0;
  /** The keys that were skipped although their branch may only have been slow. */
  overtaken?: Set<string>;
  /** The first version marker without an entry, until the replay has caught up. */
  marker?: string;
  /** The code is known to have seen another order than before. */
  #reordered = false;
  /** The name of the operations whose limiter is too small for the recorded order. */
  #lowered?: string;
  /** The code is reacting to its start or to an outcome. */
  reacting: boolean;
  /** The number of undecided races. */
  races = 0;
  // Both lists have their first element at the end.
  readonly #expected: Entry[];
  readonly #settled: [number, T][] = [];
  readonly #held: T[] = [];
  /** The skipped entries that can still be in time, each with the start of the wait for it. */
  #deferred?: [Entry, number][];
  passed?: PassedBranches;
  readonly ends?: BranchEnds;
  readonly #stragglers?: Stragglers;
  #inserted?: Set<T>;
  #added?: AddedWaits<T>;
  /** The inserted steps for which the scheduler has not yet started a timer. */
  newSteps?: T[];
  #replaying: boolean;
  #patience: number;
  #patienceMax = PATIENCE_MILLIS;
  #position = 0;
  #race?: { turn: number; losers: number[] };
  #behindSince = 0;
  #queued = false;
  #contended = false;
  #since = now();

  constructor(
    readonly history: History,
    private readonly prefix: string,
  ) {
    const expected = history.begunIn(prefix);
    this.#patience = isSequential(expected.filter((each) => !each.origin.insertedAt))
      ? SEQUENTIAL_PATIENCE_MILLIS
      : PATIENCE_MILLIS;
    if (expected.length && !prefix) this.ends = new BranchEnds(history, expected);
    this.#expected = expected.reverse();
    this.#replaying = (prefix ? expected.length : history.entries.size) > 0;
    this.reacting = !prefix;
    const repaired = history.repaired?.get(prefix);
    if (repaired) this.#stragglers = new Stragglers(repaired, this.begun);
  }

  /** The last outcome that the code has observed in order. */
  get position(): number {
    return this.#position;
  }

  /** Estimates how many outcomes could be delivered without asking the cluster. */
  get backlog(): number {
    return this.#expected.length + this.#settled.length;
  }

  /** Whether a replay is in progress and is not waiting for a branch. */
  get isReplaying(): boolean {
    // This ends the wait if the branch has just arrived.
    this.#missing();
    return this.#replaying && !this.deadline;
  }

  /** Such a step may have run, and would be recorded without its place if the attempt ended. */
  get holdsStep(): boolean {
    return this.#held.some(({ kind }) => kind === pb.EntryKind.STEP);
  }

  get openCalls(): number {
    return [...this.open].filter((each) => each.kind < pb.EntryKind.VALUE).length;
  }

  /** Whether a lowered limit keeps every replay from observing this operation in order. */
  isHopeless(key: string): boolean {
    return this.#lowered !== undefined && (this.#reordered || this.#lowered === nameOf(key));
  }

  limitPatience(millis: number): void {
    this.#patience = Math.min(this.#patience, millis);
    this.#patienceMax = millis;
  }

  add(ticket: T): void {
    if (!this.open.size && this.reacting) this.passed?.joinIfBegun();
    this.open.add(ticket);
    this.begun.add(ticket.key);
    const known = this.history.entries.get(ticket.key)?.origin;
    if (known && this.passed) {
      const { outcome } = this.history.known(ticket.key);
      // It was waiting for an outcome, and not for a limiter.
      if (this.reacting && (!outcome || outcome > this.#position)) this.passed.discard(ticket.key);
      // During a race of calls, a wait may belong to a branch that does not depend on it.
      if (!ticket.isLocal && (this.passed.joined || !this.races || !this.openCalls))
        this.passed.began(this.history.known(ticket.key));
    }
    if (known?.insertedAt && this.ends?.comesFirst(this.history.known(ticket.key).outcome))
      return this.#insert(ticket, this.#position + 1, known.insertedAt, true);
    if (known?.insertedAt) return this.#insert(ticket, known.turn, known.insertedAt);
    ticket.origin.turn = this.#position + 1;
    ticket.origin.scopeLength = this.prefix.length;
    if (!this.reacting) ticket.origin.lagMillis = Math.min(1 + now() - this.#since, LAG_MILLIS_MAX);
    if (!ticket.isLocal && !known && (this.#inserted?.size || this.#missing()))
      this.#insert(ticket, this.#position + 1, this.history.seen + 1);
    noteBegun(ticket.key, !this.reacting);
    loweredLimits.noteBegun(this, ticket.key);
  }

  /** Whether a timer, which may be the deadline of `guarded`, ends only because the replay waits. */
  holdsTimer(millis: number, guarded: T | undefined, hasLaterDeadline: () => boolean): boolean {
    const missing = this.#missing();
    if (!missing) return false;
    const { turn, lagMillis, timerMillis } = missing.origin;
    if (this.#inserted?.size && this.#precedesEffect()) return true;
    const origin = guarded && this.history.entries.get(guarded.key)?.origin;
    const stalled = origin
      ? (origin.turn - turn || origin.lagMillis - lagMillis) > 0
      : guarded?.admitted?.done === false;
    if (!(stalled || timerMillis === millis) || lagMillis >= millis) return false;
    if (this.#isBehind(missing)) return true;
    if (!this.prefix || this.begun.size) return this.#isQueued(missing);
    // A long hold could let another deadline expire, and choose a fallback.
    this.#queued = isQueuedFirst(missing.key, now() - this.#behindSince) && !hasLaterDeadline();
    return this.#queued;
  }

  /** The rest of a replay may still cancel an operation, so it must not act before then. */
  hold(ticket: T): void {
    ticket.superseded = ticket.number ?? ticket.superseded;
    ticket.number = undefined;
    if (!this.#replaying || ticket.admitted) return;
    ticket.admitted = new Latch();
    this.#held.push(ticket);
  }

  get missingTurn(): number {
    return this.#missing()?.origin.turn ?? Infinity;
  }

  addMarker(key: string): void {
    const concurrent = this.#patience !== SEQUENTIAL_PATIENCE_MILLIS;
    if (concurrent && !this.prefix && this.#missing() && !this.history.entries.has(key))
      this.marker ??= key;
  }

  raceDecided(): void {
    this.passed?.join();
    this.ends?.raceDecided();
    if (this.#replaying && !this.#held.length)
      this.#race = { turn: this.#position + 1, losers: this.#settled.map(([number]) => number) };
  }

  settle(ticket: T, number: number): void {
    if (number === ticket.superseded && !ticket.ready) return;
    if (ticket.number === number || !this.open.has(ticket)) return;
    ticket.number = number;
    const index = this.#settled.findIndex((other) => other[0] <= number);
    if (index < 0) this.#settled.push([number, ticket]);
    else this.#settled.splice(index, 0, [number, ticket]);
  }

  remove(ticket: T): void {
    ticket.number = undefined;
    this.open.delete(ticket);
    this.#inserted?.delete(ticket);
    this.#added?.delete(ticket);
  }

  /** Call this when the code is idle. With `outsideWait`, it may advance without an outcome. */
  next(outsideWait: boolean): T | Stall {
    let first;
    while ((first = this.#settled.at(-1)) && first[1].number !== first[0]) this.#settled.pop();
    if (first && this.#inserted?.size) this.#postponeSteps(first[1]);
    const missing = this.#missing();
    if (!first) {
      if (missing && this.#held.length && outsideWait && this.#waitsFor(missing))
        return Stall.BEHIND;
      if (missing && this.marker) return Stall.CHANGED;
      this.#replaying = Boolean(missing);
      return this.#admit(this.#replaying);
    }
    const [number, head] = first;
    if (outsideWait && this.#stragglers?.precede(number)) return Stall.EARLY;
    // An inserted operation comes first in its turn, because the recorded ones may follow it.
    let last = number;
    for (const each of this.#inserted ?? []) last = Math.min(last, each.origin.turn - 1);
    if (!missing || missing.origin.turn > last) {
      if (last !== number) return this.#takeInserted(last + 1, outsideWait);
      return this.#awaitsDeferred(head, outsideWait) ? Stall.BEHIND : this.#take(head, true);
    }
    if (outsideWait && this.#waitsFor(missing)) return Stall.BEHIND;
    if (this.marker) return Stall.CHANGED;
    // If the code has passed it, a step without an entry may be an old loser, and not new.
    const began = this.history.known(head.key).origin.turn;
    const follows = this.#added?.precede(missing, this.open, this.history);
    // On a busy worker, every key seems to be queued. Only a deadline's rival may really be.
    const mayQueue = !follows || missing.origin.lagMillis || (this.races && this.open.size === 1);
    if (this.#held.length && hasPassed(missing, began))
      while (hasPassed(this.#missing(), began)) this.#pass(head);
    else if (this.#held.length) this.#admit(true);
    else if (outsideWait && mayQueue && this.#overtakes(head, missing) && this.#isQueued(missing))
      return Stall.BEHIND;
    // The missing entry may follow a deferred one.
    else if (last === number && this.#awaitsDeferred(head, outsideWait)) return Stall.BEHIND;
    else if (follows) return this.#takeInserted(missing.origin.turn, outsideWait);
    else this.#skip(head, last, outsideWait);
    return this.next(outsideWait);
  }

  /** Lets `head` pass the overdue steps, which may themselves be waiting for it. */
  #postponeSteps(head: T): void {
    const steps = [...this.#inserted!].filter((each) => each.isOverdue && !each.isPlaced);
    if (!steps.length) return;
    const { turn: began, lagMillis } = this.history.known(head.key).origin;
    while (!lagMillis && hasPassed(this.#missing(), began)) this.#pass(head);
    for (const step of steps) {
      if (!this.#missing()) {
        this.#inserted!.delete(step);
        step.origin.insertedAt = 0;
      } else if (this.missingTurn > head.number! || !step.isAwaited) {
        step.origin.turn = Math.max(step.origin.turn, head.number! + 1);
      }
    }
  }

  #takeInserted(turn: number, outsideWait: boolean): T | Stall {
    const [first] = [...(this.#inserted ?? []), ...(this.#added ?? [])]
      .filter((each) => (!each.isLocal || each.origin.turn === turn) && each.number)
      .sort((a, b) => a.number! - b.number!);
    if (!first) return this.#admit(true);
    // No recorded operation follows an addition at a branch's end directly.
    const missing = this.ends?.comesFirst(first.number!) ? undefined : this.#missing();
    // The inserted operation may be the loser of a race, which left no entry.
    if (this.races && first.kind !== pb.EntryKind.VALUE)
      for (const each of [this.#settled.at(-1)![1], missing])
        if (each && !each.origin.insertedAt)
          this.#passedBranches()?.bypass(each.key, each.origin.turn, first.origin);
    const earlier =
      missing?.origin.turn === turn &&
      missing.origin.insertedAt &&
      first.origin.insertedAt <= missing.outcome &&
      missing.outcome < first.number!;
    return earlier && outsideWait && this.#isBehind(missing)
      ? Stall.BEHIND
      : this.#take(first, false);
  }

  #missing(): Entry | undefined {
    let entry;
    while ((entry = this.#expected.at(-1)) && this.begun.has(entry.key)) {
      this.#expected.pop();
      this.#endWait();
    }
    return entry;
  }

  #endWait(): void {
    if (this.#queued) this.#patience = PATIENCE_MILLIS;
    this.#queued = false;
    this.deadline = this.#behindSince = 0;
  }

  /** The time of a call that new code has added must not lead away from a recorded effect. */
  #precedesEffect(): boolean {
    return (
      now() - this.#behindSince < INSERTED_MILLIS &&
      this.#expected.some(({ key, kind }) => kind === pb.EntryKind.EFFECT && !this.begun.has(key))
    );
  }

  #waitsFor(missing: Entry): boolean {
    if (this.#isBehind(missing)) return true;
    return this.#held.some((each) => this.#displaces(each, missing)) && this.#isQueued(missing);
  }

  #displaces({ key, kind, origin }: T, missing: Entry): boolean {
    if (kind !== pb.EntryKind.EFFECT || missing.kind !== kind) return false;
    // The code of a step does I/O, so its next try may rightly choose another effect.
    const lagged = !this.prefix && origin.lagMillis + missing.origin.lagMillis > 0;
    return lagged && !this.history.entries.has(key);
  }

  /** Returns the recorded effect that another order, or another winner of a race, has replaced. */
  #rivalOf({ kind, origin }: T): string | undefined {
    const losers = this.#race?.turn === origin.turn ? this.#race.losers : [];
    return this.#expected.findLast(
      (each) =>
        each.kind === kind &&
        !this.begun.has(each.key) &&
        (this.#reordered || losers.includes(each.origin.turn - 1)),
    )?.key;
  }

  #isBehind(missing: Entry): boolean {
    this.#behindSince ||= now();
    this.awaited = missing.key;
    watch(missing.key);
    if (!this.#patience) return false;
    const name = nameOf(missing.key);
    if (loweredLimits.hasAllPermits(this, name) && this.#hasPassedLimiter(name)) {
      this.#lowered = name;
      this.#patience = 0;
      return false;
    }
    // A race looks sequential in the history if its loser left no entry.
    const patience = this.races && this.#held.length ? this.#patienceMax : this.#patience;
    this.deadline ||= now() + patience + 1.5 * missing.origin.lagMillis;
    if (this.races && now() >= this.deadline && isBusy(now() - this.#behindSince))
      this.deadline = now() + QUEUED_MILLIS;
    if (now() < this.deadline) {
      if (this.open.size) loweredLimits.holders.add(this);
      return true;
    }
    const quiet = !isQueued(missing.key, this.history, now() - this.#behindSince);
    if (quiet && this.#hasPassedLimiter(name)) loweredLimits.noteFutileWait(this, name);
    // The code has changed, and the same operation may be missing from each turn of a loop.
    this.#patience = 0;
    return false;
  }

  #isQueued({ key }: Entry): boolean {
    this.awaited = key;
    const waited = now() - this.#behindSince;
    const futile = (this.#reordered || waited > HOLDING_MILLIS) && this.#holdsPermit(key);
    this.#queued = !futile && !this.isHopeless(key) && isQueued(key, this.history, waited);
    if (this.#queued) this.deadline = now() + QUEUED_MILLIS;
    if (this.#queued && this.open.size) loweredLimits.holders.add(this);
    this.#contended ||= this.#queued;
    return this.#queued;
  }

  /** A sibling that waits for its turn may hold the permit, as after a limit was lowered. */
  #holdsPermit(key: string): boolean {
    return this.#settled.some(([, each]) => nameOf(each.key) === nameOf(key));
  }

  #hasPassedLimiter(name: string): boolean {
    return this.openCalls > 0 && [...this.begun].some((key) => nameOf(key) === name);
  }

  #overtakes(head: T, { outcome }: Entry): boolean {
    return this.history.known(head.key).origin.turn <= outcome && outcome < head.number!;
  }

  #pass(head: T): void {
    const missing = this.#expected.pop()!;
    const { key, outcome } = missing;
    this.history.noteSkipped(missing);
    const { turn, lagMillis } = this.history.known(head.key).origin;
    if (turn <= outcome || lagMillis || this.races) this.#passedBranches()?.add(key, outcome);
  }

  #passedBranches(): PassedBranches | undefined {
    return this.prefix ? undefined : (this.passed ??= new PassedBranches(this.history));
  }

  #skip(head: T, number: number, doubtful: boolean): void {
    const deferred = this.#deferred?.length;
    for (let missing; (missing = this.#missing()) && missing.origin.turn <= number;) {
      this.#pass(head);
      if (doubtful && missing.outcome > head.number!) {
        watch(missing.key);
        (this.#deferred ??= []).push([missing, this.#behindSince || now()]);
      }
      if (!this.#overtakes(head, missing)) continue;
      this.#reordered = true;
      // If nothing else was in its way, another replay would be no different.
      if (this.#contended || missing.origin.lagMillis || !this.#holdsPermit(missing.key))
        (this.overtaken ??= new Set()).add(missing.key);
    }
    if (this.#deferred?.length !== deferred)
      this.#deferred?.sort(([a], [b]) => b.outcome - a.outcome);
  }

  /** Gives up on the deferred entries that `head` overtakes, unless one is still queued. */
  #awaitsDeferred(head: T, outsideWait: boolean): boolean {
    for (let first; (first = this.#deferred?.at(-1)) && first[0].outcome < head.number!;) {
      const [late, since] = first;
      if (!this.begun.has(late.key) && this.#overtakes(head, late)) {
        this.#behindSince = since;
        if (outsideWait && this.#isQueued(late)) return true;
        // Without a sign of a limiter, the code has probably been removed.
        const hindered = this.#contended || late.origin.lagMillis > 0;
        this.#reordered ||= hindered;
        if (hindered || !this.#holdsPermit(late.key)) (this.overtaken ??= new Set()).add(late.key);
      } else if (!this.begun.has(late.key)) {
        // The head may have followed it by coincidence, so its branch can still arrive.
        (this.overtaken ??= new Set()).add(late.key);
      }
      this.#deferred!.pop();
      this.#endWait();
    }
    return false;
  }

  #admit(inserted: boolean): Stall {
    this.marker = undefined;
    for (let ticket; (ticket = this.#held.shift());) {
      if (inserted && this.open.has(ticket) && !this.history.entries.has(ticket.key)) {
        const missing = this.#missing();
        if (missing && this.#displaces(ticket, missing)) ticket.displaces = missing.key;
        else if (ticket.kind === pb.EntryKind.EFFECT) ticket.displaces = this.#rivalOf(ticket);
        this.#insert(ticket, this.#position + 1, this.history.seen + 1);
        if (ticket.kind === pb.EntryKind.STEP) (this.newSteps ??= []).push(ticket);
      }
      ticket.admitted?.set();
    }
    return Stall.IDLE;
  }

  #insert(ticket: T, turn: number, insertedAt: number, comesFirst = ticket.isLocal): void {
    ticket.origin = { ...ticket.origin, turn, insertedAt };
    if (comesFirst) (this.#inserted ??= new Set()).add(ticket);
    else (this.#added ??= new AddedWaits()).add(ticket);
  }

  #take(ticket: T, inOrder: boolean): T | Stall {
    if (ticket.number! > this.history.seen) return Stall.GAP;
    if (!ticket.ready) return Stall.LOADING;
    if (inOrder && ticket.number! > this.#position) this.passed?.arrivedInTime(ticket.key);
    if (inOrder) this.#position = Math.max(this.#position, this.#settled.pop()![0]);
    if (ticket.kind === pb.EntryKind.SIGNAL)
      this.lastSignal = Math.max(this.lastSignal, ticket.number!);
    if (!this.#held.length && !this.#inserted?.size) this.passed?.advanced();
    this.#stragglers?.restart();
    this.#added?.delivered(ticket, inOrder);
    this.ends?.delivered(ticket, this.#position, this.open.size === 1);
    this.remove(ticket);
    this.reacting = true;
    if (!this.open.size) this.#since = now();
    return ticket;
  }
}

/** Whether code that begins an operation of this turn has got beyond the missing entry. */
function hasPassed(missing: Entry | undefined, turn: number): boolean {
  return missing !== undefined && missing.outcome > 0 && missing.outcome < turn;
}

function isSequential(entries: Entry[]): boolean {
  return entries.every(({ outcome, origin }, index) => {
    const next = entries[index + 1]?.origin;
    return (
      !origin.lagMillis && !origin.timerMillis && (!next || (outcome > 0 && outcome < next.turn))
    );
  });
}
