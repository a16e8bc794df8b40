import { pb } from "../protocol/index.js";
import { outerKeys, RETRY } from "./keys.js";
import { inDoubt } from "./lost-tries.js";

/** Followed by the `insertedAt` of operations that were taken for new code, but had lost a race. */
export const LOSER = "caxton-loser-";
const ENTRY_BYTES = 512;

export type Entry = pb.RecordedEffect;

export function isSettled(entry: Entry): boolean {
  return entry.state === pb.EffectState.DONE || entry.state === pb.EffectState.FAILED;
}

/** The entries of a run that one invocation of its handler knows. */
export class History {
  /** An estimate of the memory that the entries take. */
  bytes = 0;
  /** The last turn that was recorded before new code added a version marker. */
  changedAt = 0;
  readonly entries = new Map<string, Entry>();
  readonly reached = new Set<string>();
  /** The effects that may have acted in an earlier pass, with no record of how far they got. */
  inDoubt?: Set<string>;
  /** The effects of earlier passes, by their keys without those of enclosing steps. */
  readonly effectsByName = new Map<string, Entry[]>();
  /** All outcomes up to this number are known. */
  seen = 0;
  /** The latest turn of an earlier pass, apart from insertions. */
  lastTurn = 0;
  #losers?: Set<string>;
  /** By scope, the code's outcomes whose turn has been cleared. */
  repaired?: Map<string, Entry[]>;
  /** The last try of each operation that was followed by a durable pause. */
  pausedTries?: Map<string, number>;
  /** The name of each operation's last pause that took the place of a new attempt. */
  postponed?: Map<string, string>;
  latestWallMillis = 0;
  #ahead?: Set<number>;
  // Outcomes from below feature level 12 have no number, and get negative ones.
  #ranks?: Map<string, number>;
  readonly #byScope = new Map<string, string[]>();
  readonly #withoutTurn: Entry[] = [];

  constructor(
    public runId: string,
    readonly queue = "",
  ) {}

  load(entries: Entry[], outcomes: number): void {
    this.completeThrough(outcomes);
    for (const { origin } of entries)
      if (!origin.insertedAt) this.lastTurn = Math.max(this.lastTurn, origin.turn);
    for (const { key } of entries) if (key.startsWith(LOSER)) (this.#losers ??= new Set()).add(key);
    const followers = entries.filter(({ origin }) => origin.repaired);
    for (const entry of entries) this.learn(entry);
    for (const entry of followers) if (this.#mayHavePaid(entry)) this.#withoutTurn.push(entry);
    for (const entry of entries)
      if (
        (!entry.origin.turn && !entry.origin.repaired && !entry.key.includes(RETRY)) ||
        this.#isInUnfinishedStep(entry)
      )
        this.#withoutTurn.push(entry);
    for (const entry of entries) {
      if (entry.kind !== pb.EntryKind.EFFECT || !entry.origin.turn) continue;
      const name = entry.key.slice(entry.origin.scopeLength);
      if (!this.effectsByName.get(name)?.push(entry)) this.effectsByName.set(name, [entry]);
    }
    for (const entry of entries) {
      if (!entry.origin.repaired || !entry.outcome || entry.key.includes("caxton-")) continue;
      const prefix = entry.key.slice(0, entry.origin.scopeLength);
      this.repaired ??= new Map();
      if (!this.repaired.get(prefix)?.push(entry)) this.repaired.set(prefix, [entry]);
    }
    this.inDoubt = inDoubt(entries);
    const unnumbered = entries
      .filter((entry) => isSettled(entry) && !entry.outcome)
      .sort((a, b) => a.endedPosition - b.endedPosition || a.index - b.index);
    this.#ranks = new Map(unnumbered.map(({ key }, rank) => [key, rank - unnumbered.length]));
  }

  /** A step has no entry, and so no turn, until it ends. */
  #isInUnfinishedStep({ key, kind, origin: { scopeLength } }: Entry): boolean {
    const nested = scopeLength > 0 && kind !== pb.EntryKind.VALUE;
    return nested && !this.entries.has(key.slice(0, scopeLength - 1));
  }

  /** If a resume has cleared its turn, a new marker must not lead around it. */
  #mayHavePaid({ key, kind, state }: Entry): boolean {
    return (
      kind === pb.EntryKind.CHILD ||
      (kind === pb.EntryKind.EFFECT && state !== pb.EffectState.FAILED) ||
      this.begunIn(`${key}/`).some((inner) => this.#mayHavePaid(inner))
    );
  }

  learn(entry: Entry): void {
    const { key, origin, outcome } = entry;
    // A sleep or join that began beside a loser keeps its place.
    const isPause = entry.kind === pb.EntryKind.SLEEP || entry.kind === pb.EntryKind.ALL;
    if (!isPause && this.#losers?.has(LOSER + origin.insertedAt))
      Object.assign(origin, { turn: 0, insertedAt: 0, repaired: true });
    if (isPassedMarker(entry)) this.changedAt = Math.max(this.changedAt, origin.insertedAt);
    const before = this.entries.get(key);
    this.bytes += entry.result.length + (before ? -before.result.length : ENTRY_BYTES);
    if (!before) {
      if (origin.turn) {
        const prefix = key.slice(0, origin.scopeLength);
        if (!this.#byScope.get(prefix)?.push(key)) this.#byScope.set(prefix, [key]);
      } else {
        const [owner = "", tries] = key.split(RETRY);
        if (tries?.includes(".")) (this.postponed ??= new Map()).set(owner, tries);
        else if (Number(tries)) (this.pausedTries ??= new Map()).set(owner, Number(tries));
      }
    }
    this.entries.set(key, entry);
    this.latestWallMillis = Math.max(
      this.latestWallMillis,
      entry.begunWallMillis,
      entry.endedWallMillis,
    );
    if (outcome > this.seen + 1) (this.#ahead ??= new Set()).add(outcome);
    else this.completeThrough(outcome);
  }

  completeThrough(outcome: number): void {
    this.seen = Math.max(this.seen, outcome);
    while (this.#ahead?.delete(this.seen + 1)) this.seen++;
  }

  known(key: string): Entry {
    const entry = this.entries.get(key);
    if (!entry) throw new Error(`the cluster has no entry '${key}' for run ${this.runId}`);
    return entry;
  }

  settled(key: string): Entry | undefined {
    const entry = this.entries.get(key);
    return entry && isSettled(entry) ? entry : undefined;
  }

  number(entry: Entry): number {
    return entry.outcome || (this.#ranks?.get(entry.key) ?? -1);
  }

  /** Returns the entries that earlier passes of a scope began, in the order of their turns. */
  begunIn(prefix: string): Entry[] {
    const entries = this.#byScope.get(prefix)?.map((key) => this.known(key));
    const place = ({ origin }: Entry) => origin.turn - (origin.insertedAt ? 0.5 : 0);
    return entries?.sort((a, b) => place(a) - place(b)) ?? [];
  }

  hasEntriesIn(prefix: string): boolean {
    return this.#byScope.has(prefix);
  }

  /** Whether a step, whose code a replay skips, has begun an effect or a child. */
  hasActedIn(step: string): boolean {
    return this.begunIn(`${step}/`).some(
      ({ key, kind }) =>
        kind === pb.EntryKind.EFFECT || kind === pb.EntryKind.CHILD || this.hasActedIn(key),
    );
  }

  mayRepeatOldCall(prefix: string): boolean {
    return outerKeys(prefix).some((outer) => this.inDoubt?.has(outer));
  }

  /** The replay no longer waits for it, but it may still follow a new marker. */
  noteSkipped(entry: Entry): void {
    // A step's next try may omit a value, and a fork may take another path.
    if (entry.origin.scopeLength && entry.kind === pb.EntryKind.VALUE) return;
    if (entry.reused && !this.#mayHavePaid(entry)) return;
    if (!entry.key.includes("caxton-")) this.#withoutTurn.push(entry);
  }

  /** Whether the entries without a turn show that an earlier pass got further. */
  hasUnreached(prefix: string): boolean {
    return this.#withoutTurn.some(
      (entry) =>
        entry.key.startsWith(prefix) &&
        !this.reached.has(entry.key) &&
        !this.#isNested(entry, prefix),
    );
  }

  #isNested({ key, begunPosition }: Entry, prefix: string): boolean {
    while (key.lastIndexOf("/") > prefix.length) {
      key = key.slice(0, key.lastIndexOf("/"));
      const end = this.settled(key)?.endedPosition || Infinity;
      if (this.reached.has(key) && begunPosition <= end) return true;
    }
    return false;
  }
}

export function isPassedMarker({ key, origin }: Entry): boolean {
  return origin.insertedAt > 0 && origin.scopeLength === key.length;
}
