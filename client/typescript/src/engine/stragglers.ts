// Gives a slow branch a moment to begin an operation whose turn a resume has cleared.
// The wait is short, because the operation may have been a reaction to the repaired failure.
import { now } from "../time.js";
import type { Entry } from "./history.js";

const GRACE_MILLIS = 1000;

export class Stragglers {
  #deadline = now() + GRACE_MILLIS;
  readonly #entries: Entry[];

  constructor(
    entries: Entry[],
    private readonly begun: Set<string>,
  ) {
    this.#entries = entries
      .filter(({ origin }) => origin.site || origin.lagMillis)
      .sort((a, b) => b.outcome - a.outcome);
  }

  restart(): void {
    this.#deadline = now() + GRACE_MILLIS;
  }

  precede(outcome: number): boolean {
    let first;
    while ((first = this.#entries.at(-1)) && this.begun.has(first.key)) this.#entries.pop();
    if (!first || first.outcome > outcome) return false;
    if (now() >= this.#deadline) this.#entries.length = 0;
    return this.#entries.length > 0;
  }
}
