// Notices a new effect that the code chose because a replay went on without a slow branch.
import { pb } from "../protocol/index.js";
import { nameOf } from "./contention.js";
import type { Entry } from "./history.js";

/** The items of a batch are independent, so only code that has joined branches is suspect. */
export class PassedBranches {
  /** For each passed key, the turn after which entries may depend on it. */
  readonly #turns = new Map<string, number>();
  #joined = false;
  /** The latest recorded turn that the code has reached since the join. */
  #reached = 0;

  add(key: string, turn: number): void {
    if (turn && !key.includes("caxton-")) this.#turns.set(key, turn);
  }

  arrivedInTime(key: string): void {
    if (!this.#joined) this.discard(key);
  }

  discard(key: string): void {
    this.#turns.delete(key);
    this.#joined &&= this.#turns.size > 0;
  }

  join(): void {
    this.#joined = this.#turns.size > 0;
  }

  /** Promise.all is not observed, but it has ended if the passed branches have caught up. */
  joinIfBegun(begun: Set<string>): void {
    for (const key of this.#turns.keys()) if (!begun.has(key)) return;
    this.join();
  }

  began(recordedTurn: number): void {
    if (this.#joined) this.#reached = Math.max(this.#reached, recordedTurn);
  }

  /** Returns the recorded effect that a new one in this turn may replace. */
  rival(turn: number, unreached: () => Entry[]): string | undefined {
    if (!this.#joined) return undefined;
    const [passed, first] = [...this.#turns].reduce((a, b) => (b[1] < a[1] ? b : a));
    if (first > turn) return undefined;
    for (const { key, kind, outcome, origin } of unreached()) {
      const removed = (outcome > 0 && outcome < this.#reached) || nameOf(key) === nameOf(passed);
      if (kind === pb.EntryKind.EFFECT && origin.turn > first && !removed) return key;
    }
    this.#turns.clear();
    this.#joined = false;
    return undefined;
  }
}
