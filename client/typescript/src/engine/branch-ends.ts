// Notices that an operation at the end of a branch has let another branch finish first. Nothing
// recorded follows such an addition in its branch, so a replay cannot know that the other branches
// should wait for it. That shows only when the code joins the branches.
import { FinalFailure } from "../errors.js";
import { pb } from "../protocol/index.js";
import { nameOf } from "./contention.js";
import type { Entry, History } from "./history.js";
import type { Ticket } from "./order.js";

const { EFFECT, CHILD } = pb.EntryKind;
/** Followed by the outcome number of an addition that comes first in its turn, and by that turn. */
const FIRST = "caxton-first-";
const MARKER = /^caxton-first-(\d+)-(\d+)$/;
/** A loop that polls another branch would otherwise grow in every replay. */
const FIRSTS_PER_TURN_MAX = 3;

export function overtaken(problem: string): FinalFailure {
  return new FinalFailure(
    `a replay ${problem}, because new code has added an operation that let another branch ` +
      "finish first. Put that change behind run.version, and resume the run",
  );
}

export class BranchEnds {
  #old: Entry[];
  #names?: Map<string, Entry[]>;
  /** How many entries of each turn the code has yet to begin. */
  readonly #missing = new Map<number, number>();
  readonly #lastTurn: number;
  /** The turn that an addition would now prolong, or 0 if the code has kept to its history. */
  #turn = 0;
  /** The open additions, before and after another outcome has passed them. */
  readonly #open = new Set<Ticket>();
  readonly #overtaken = new Map<Ticket, number>();
  /** Those among the latter in whose turn an entry was missing, and the waits among the rest. */
  readonly #due = new Set<Ticket>();
  readonly #waits = new Set<Ticket>();
  /** The markers for the overtaken additions that have ended, before and after a join. */
  readonly #late: string[] = [];
  readonly #joined: string[] = [];
  readonly #firsts = new Set<number>();
  readonly #firstsByTurn = new Map<number, number>();
  readonly #unreached: Set<string>;
  #isLate = false;
  /** The last outcome was late, and the code may have been waiting for its branch. */
  #mayJoin = false;
  /** A race has been decided since an addition was overtaken. */
  #hasRaced = false;
  /** The code is reacting to a race, or to one of `#followers`. */
  #joins = false;
  /** The operations that have followed another order, and the turn in which that began. */
  readonly #followers = new Set<Ticket>();
  #changedTurn = Infinity;

  /** `expected` is in the order of turns. */
  constructor(
    private readonly history: History,
    expected: Entry[],
  ) {
    this.#old = expected.filter(
      ({ key, origin }) => !origin.insertedAt && !key.includes("caxton-"),
    );
    for (const { origin } of this.#old) this.#count(origin.turn, 1);
    this.#lastTurn = this.#old.at(-1)?.origin.turn ?? 0;
    this.#unreached = new Set(this.#old.map(({ key }) => key));
    for (const key of history.entries.keys()) {
      const [, outcome, turn] = MARKER.exec(key)?.map(Number) ?? [];
      if (!outcome || !turn) continue;
      this.#firsts.add(outcome);
      this.#firstsByTurn.set(turn, (this.#firstsByTurn.get(turn) ?? 0) + 1);
    }
  }

  comesFirst(outcome: number): boolean {
    return this.#firsts.has(outcome);
  }

  delivered(ticket: Ticket, position: number, isAlone: boolean): void {
    const late = this.#overtaken.get(ticket);
    for (const each of [this.#overtaken, this.#due, this.#waits]) each.delete(ticket);
    // Otherwise an earlier pass has acted on this order, or it agrees with the whole history.
    const isFresh = ticket.origin.insertedAt >= this.#lastTurn && this.#unreached.size > 0;
    this.#isLate = Boolean(late) && isFresh;
    const turn = late ?? (this.#open.delete(ticket) ? this.#turn : 0);
    const hasRoom = (this.#firstsByTurn.get(turn) ?? 0) < FIRSTS_PER_TURN_MAX;
    if (this.#isLate && hasRoom && !this.comesFirst(ticket.number!))
      this.#late.push(`${FIRST}${ticket.number}-${turn}`);
    if (turn !== this.#turn) {
      for (const each of this.#open) this.#overtake(each);
      this.#open.clear();
    }
    const isOld = ticket.number === position && !ticket.origin.insertedAt;
    this.#turn = turn || (isOld && position < this.#lastTurn ? position + 1 : 0);
    this.#joins = this.#followers.delete(ticket);
    // Promise.all is not observed, but it may have ended with the last addition.
    this.#mayJoin = this.#isLate && (this.#hasRaced || isAlone);
    if (this.#mayJoin && !this.#overtaken.size) {
      this.#joins = true;
      this.#changedTurn = Math.min(this.#changedTurn, turn);
    }
  }

  raceDecided(): void {
    this.#joins = true;
    this.#hasRaced ||= this.#overtaken.size > 0;
  }

  /** Returns the markers that restore the order, if that must precede this operation. */
  markersBefore(key: string, position: number): string[] {
    const turn = this.#oldEntry(key)?.origin.turn;
    if (!turn) return [];
    const joins = this.#mayJoin && !this.#skipped(false);
    // While the code keeps to its history, one replay can serve all rounds of a loop.
    const mayDefer = turn < this.#lastTurn && (turn === position + 1 || !joins);
    if (joins) this.#join();
    return mayDefer ? [] : this.#joined;
  }

  /** Any other new operation may be the next part of an addition. */
  markersBeforeCall(call: Ticket): string[] {
    if (this.#followers.has(call)) this.#join();
    return this.#joined;
  }

  #join(): void {
    for (const marker of this.#late.splice(0)) this.#joined.push(marker);
  }

  /** Returns the addition without which the code has reached a recorded operation. */
  began(ticket: Ticket, openRaces: number): string | undefined {
    const entry = this.#oldEntry(ticket.key);
    if (this.#joins) {
      const addition = this.#skipped(!entry);
      if (addition) {
        const turn = this.#overtaken.get(addition)!;
        if (entry?.origin.turn === turn) return addition.key;
        this.#changedTurn = Math.min(this.#changedTurn, turn);
        // What has overtaken that addition may be an old loser, which must not come first.
        this.#late.length = 0;
      } else if (entry && !openRaces) this.#clear();
      if (this.#changedTurn < Infinity) this.#followers.add(ticket);
    }
    if (entry) {
      this.#count(entry.origin.turn, -1);
      this.#unreached.delete(ticket.key);
      this.#turn = 0;
      this.#open.clear();
    } else if (this.#turn && this.#isLate) this.#overtake(ticket);
    else if (this.#turn) this.#open.add(ticket);
    return undefined;
  }

  /** Returns the recorded call that this new one may replace. */
  rival(call: Ticket): string | undefined {
    if (!this.#hasRaced || !this.#followers.has(call)) return undefined;
    const { history } = this;
    const name = nameOf(call.key);
    // The call of another item may only be waiting for the addition.
    const isItem = (this.#names ??= Map.groupBy(this.#old, ({ key }) => nameOf(key))).get(
      name,
    )?.[1];
    this.#old = this.#old.filter(({ key }) => !history.reached.has(key));
    return this.#old.find(
      ({ key, kind, origin }) =>
        origin.turn >= this.#changedTurn &&
        (kind === EFFECT || kind === CHILD || history.hasActedIn(key)) &&
        !(isItem && nameOf(key) === name),
    )?.key;
  }

  #oldEntry(key: string): Entry | undefined {
    const entry = this.history.entries.get(key);
    return entry?.origin.turn && !entry.origin.insertedAt ? entry : undefined;
  }

  #count(turn: number, change: number): void {
    this.#missing.set(turn, (this.#missing.get(turn) ?? 0) + change);
  }

  #overtake(addition: Ticket): void {
    this.#overtaken.set(addition, this.#turn);
    // A step without an entry may be an old loser, but a wait would have left an entry.
    if (this.#missing.get(this.#turn)) this.#due.add(addition);
    else if (!addition.isLocal && addition.origin.insertedAt) this.#waits.add(addition);
  }

  /** Returns an operation that is certainly new, and for which the code has not waited. */
  #skipped(countsWaits: boolean): Ticket | undefined {
    const isOther = (each: Ticket) => this.#overtaken.get(each) !== this.#turn;
    const isDue = (each: Ticket) => isOther(each) && this.#missing.get(this.#overtaken.get(each)!);
    return (
      this.#due.values().find(isDue) ??
      (countsWaits ? this.#waits.values().find(isOther) : undefined)
    );
  }

  #clear(): void {
    for (const each of [this.#overtaken, this.#due, this.#waits, this.#followers]) each.clear();
    this.#late.length = 0;
    this.#hasRaced = false;
    this.#changedTurn = Infinity;
  }
}
