// Notices new code that both edits the prompts of an agent's calls and moves the calls. An edited
// call is matched by its place. The words in which the records differ show if that is wrong.
import { createHash } from "node:crypto";

const WORD = /\\[nrt]|\d{4}-\d\d-\d\dT?|\d\d:\d\d:[\d.]+|(\w+|\p{L})/gu;
/** A record keeps this many words from each end of its request. */
const KEPT = 32;
/** A word in more records than this identifies none of them. */
const OWNERS_MAX = 8;
/** Marks a small number, which counts little because it may be the call's position. */
const WEAK = "#";

/** Only so much is read from each end, because a request may contain files. */
const CHARACTERS = 8192;

const ends = (text: string): string =>
  text.length > 2 * CHARACTERS ? `${text.slice(0, CHARACTERS)} ${text.slice(-CHARACTERS)}` : text;

const wordsOf = (text: string): string[] => [
  ...new Set([...ends(text).matchAll(WORD)].flatMap((match) => match[1] ?? [])),
];

const checksum = (word: string): string =>
  (/^\d{1,3}$/.test(word) ? WEAK : "") +
  createHash("sha256").update(word).digest("base64url").slice(0, 5);

/** Leaves out counters and collections, which tools change while other calls start. */
export const namesIn = (context: unknown): unknown =>
  typeof context === "object"
    ? Object.values(context ?? {}).filter((each) => typeof each === "string")
    : context;

export function sample(text: string): string {
  const words = wordsOf(text);
  return [...new Set([...words.slice(0, KEPT), ...words.slice(-KEPT)])].map(checksum).join(" ");
}

export class Moves {
  readonly #owners = new Map<string, number[]>();
  readonly #totals: Map<number, number>;
  /** The share of each record's words in the call that took it, and in its closest rival. */
  readonly #taken = new Map<number, number>();
  readonly #rivals = new Map<number, number>();

  constructor(records: { number: number; words?: string }[]) {
    for (const { number, words } of records)
      for (const word of words?.split(" ") ?? [])
        if (!this.#owners.get(word)?.push(number)) this.#owners.set(word, [number]);
    for (const [word, numbers] of this.#owners)
      if (numbers.length > Math.min(OWNERS_MAX, records.length - 1)) this.#owners.delete(word);
    this.#totals = this.#weights([...this.#owners.keys()]);
  }

  /** Notes that a call without an equal record has got this number. */
  isMoved(number: number, text: string): boolean {
    if (!this.#owners.size) return false;
    const weights = this.#weights(wordsOf(text).map(checksum));
    const share = (n: number) => (weights.get(n) ?? 0) / (this.#totals.get(n) ?? 1);
    const rival = (n: number) => this.#rivals.get(n) ?? 0;
    this.#taken.set(number, share(number));
    // A changed status can bring some words of another record, but leaves some of its own.
    const needed = Math.max(share(number), 0.45, Math.min(0.9, 2.9 * share(number)));
    for (const other of weights.keys())
      if (share(other) > needed) this.#rivals.set(other, Math.max(share(other), rival(other)));
    return [number, ...weights.keys()].some((n) => rival(n) > (this.#taken.get(n) ?? 1));
  }

  #weights(words: string[]): Map<number, number> {
    const weights = new Map<number, number>();
    for (const word of words)
      for (const number of this.#owners.get(word) ?? [])
        weights.set(number, (weights.get(number) ?? 0) + (word.startsWith(WEAK) ? 1 : 100));
    return weights;
  }
}
