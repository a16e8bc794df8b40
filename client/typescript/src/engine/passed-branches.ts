// Notices that the code has made another choice because a replay went on without a slow branch.
import { FinalFailure } from "../errors.js";
import { pb } from "../protocol/index.js";
import { nameOf } from "./contention.js";
import { type Entry, type History, LOSER } from "./history.js";
import type { Ticket } from "./order.js";

const { EFFECT, CHILD, SIGNAL, SLEEP, QUESTION } = pb.EntryKind;
const WAITS = [SIGNAL, SLEEP, QUESTION];

export function replaced(recorded: string, key: string): FinalFailure {
  return new FinalFailure(
    `a replay began '${key}' in place of the recorded '${recorded}'. ` +
      "A clock or a shared limiter must not decide which effect runs: choose before you wait for the limiter, and use run.sleep for deadlines. " +
      "If the code has changed, put the change behind run.version",
  );
}

export function lostRace(winner: string, key: string): FinalFailure {
  return new FinalFailure(
    `a replay reached '${key}' with another outcome in place of the recorded '${winner}'. ` +
      "Take a limiter's permit inside the step or effect, and put changes to concurrent code behind run.version",
  );
}

/** The items of a batch are independent, so only code that has joined branches is rejected. */
export class PassedBranches {
  /** For each passed key, the turn after which entries may depend on it. */
  readonly #turns = new Map<string, number>();
  joined = false;
  /** The turn of the latest recorded wait that the code has begun. */
  #begunWait = 0;
  /** The same as of the last outcome that it observed without a new call. */
  #reached = 0;
  /** Further replays have not helped. */
  tolerant = false;
  /** The first key that an inserted operation has passed. */
  #bypassed = "";
  /** Another call from one of these is the same addition in another item. */
  readonly #addedSites = new Set<number | undefined>();
  readonly #insertions = new Set<number>();
  readonly #byOutcome = new Map<number, string>();

  constructor(private readonly history: History) {}

  add(key: string, outcome: number): void {
    this.#byOutcome.set(outcome, key);
    this.#note(key, outcome);
  }

  bypass(key: string, turn: number, { site, insertedAt }: Ticket["origin"]): void {
    if (!this.#turns.has(this.#bypassed)) {
      this.#bypassed = key;
      this.#addedSites.clear();
      this.#insertions.clear();
    }
    if (site) this.#addedSites.add(site);
    if (insertedAt >= this.history.lastTurn) this.#insertions.add(insertedAt);
    this.#note(key, turn);
  }

  /** Returns the markers that keep the latest insertions from coming first again. */
  takeLosers(): string[] {
    const keys = [...this.#insertions].map((at) => LOSER + at);
    this.#insertions.clear();
    return this.#turns.has(this.#bypassed) ? keys : [];
  }

  #note(key: string, turn: number): void {
    if (turn && !key.includes("caxton-")) this.#turns.set(key, turn);
  }

  arrivedInTime(key: string): void {
    if (!this.joined) this.discard(key);
  }

  discard(key: string): void {
    this.#turns.delete(key);
    if (!this.#turns.size) this.#clear();
  }

  join(): void {
    this.joined = this.#turns.size > 0;
  }

  /** Promise.all is not observed, but it has ended if the passed branches have caught up. */
  joinIfBegun(): void {
    if (!this.joined && this.#haveBegun()) this.join();
  }

  #haveBegun(): boolean {
    for (const key of this.#turns.keys()) if (!this.history.reached.has(key)) return false;
    return true;
  }

  began({ kind, origin }: Entry): void {
    if (WAITS.includes(kind)) this.#begunWait = Math.max(this.#begunWait, origin.turn);
  }

  /** A wait beside a new call may belong to a branch that does not depend on the race. */
  advanced(): void {
    this.#reached = this.#begunWait;
  }

  /** Returns the passed operation that led to this one before, if another has done so now. */
  lostCause(key: string, position: number): string | undefined {
    const origin = this.joined && this.history.entries.get(key)?.origin;
    if (!origin) return undefined;
    const cause = this.#byOutcome.get(origin.turn - 1) ?? "";
    const hasOtherCause = origin.turn <= position || this.#bypassed;
    if (hasOtherCause && this.#turns.has(cause) && !this.history.reached.has(cause)) return cause;
    const isEarly = origin.turn > position + 1 && !origin.lagMillis;
    return isEarly && this.#turns.has(this.#bypassed) ? this.#bypassed : undefined;
  }

  /** Returns the recorded call that a new one in this turn may replace. */
  rival(turn: number, site?: number): string | undefined {
    if (this.#turns.has(this.#bypassed) && this.#addedSites.has(site)) return undefined;
    const { history } = this;
    if (!this.joined && (this.tolerant || this.#haveBegun())) return undefined;
    const [passed, first] = [...this.#turns].reduce((a, b) => (b[1] < a[1] ? b : a));
    if (first > turn) return undefined;
    for (const { key, kind, outcome, origin } of history.begunIn("")) {
      if (history.reached.has(key) || origin.turn <= first) continue;
      const removed = (outcome > 0 && outcome < this.#reached) || nameOf(key) === nameOf(passed);
      if (!removed && (kind === EFFECT || kind === CHILD || history.hasActedIn(key))) return key;
    }
    this.#clear();
    return undefined;
  }

  /** Whether an earlier pass got beyond this call's branches, with nothing outstanding. */
  hadFinished(call: string): boolean {
    const { outcome: end } = this.history.known(call);
    const names = new Set<string>();
    let last = Math.min(...this.#turns.values());
    for (const { key, outcome, origin } of this.history.begunIn("")) {
      if (key.includes("caxton-")) continue;
      // The next item of a batch has a known name.
      if (origin.turn > last && !names.has(nameOf(key)))
        return end > 0 && end < origin.turn && !this.history.reached.has(key);
      names.add(nameOf(key));
      last = Math.max(last, outcome || Infinity);
    }
    return false;
  }

  #clear(): void {
    this.#turns.clear();
    this.joined = false;
    this.#bypassed = "";
  }
}
