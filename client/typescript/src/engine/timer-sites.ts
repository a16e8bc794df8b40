// Names a timer by the code that set it. A limiter that lets a sibling's operation begin sooner or
// later than before does not change this name.
import { createHash } from "node:crypto";
import { readStack } from "./call-sites.js";

const FRAMES_READ = 16;
// Five of these are the SDK's. Deeper frames differ if a limiter has queued the code.
const FRAMES_USED = 8;
// Reading a stack is slow.
const TIMERS_MAX = 2000;

/** The call site's hash, the timer's index there, and the number of its timers so far. */
export type Site = [hash: string, index: number, count: number];

export class TimerSites<T> {
  readonly #counts = new Map<string, number>();
  // A replay keeps the timers that its markers name.
  readonly #expected = new Map<string, T | undefined>();
  #total = 0;

  expect([hash, index]: Site): void {
    this.#expected.set(`${hash} ${index}`, undefined);
  }

  /** Call this while the timer is being set. The result describes it when it ends. */
  add(timer: T | undefined): (() => Site) | undefined {
    if (++this.#total > TIMERS_MAX) return undefined;
    // Workers may have the same code in different folders.
    const positions = readStack(FRAMES_READ)
      .split("\n")
      .filter((frame) => !/\bnode:|^\s*at async /.test(frame))
      .flatMap((frame) => /:\d+:\d+(?=\)?$)/.exec(frame) ?? [])
      .slice(0, FRAMES_USED)
      .join("");
    if (!positions) return undefined;
    const hash = createHash("sha256").update(positions).digest("base64url").slice(0, 8);
    const index = this.#counts.get(hash) ?? 0;
    this.#counts.set(hash, index + 1);
    if (this.#expected.has(`${hash} ${index}`)) this.#expected.set(`${hash} ${index}`, timer);
    return () => [hash, index, this.#counts.get(hash)!];
  }

  /** The index is reliable only if the site has set as many timers as before. */
  find([hash, index, count]: Site): T | undefined {
    return this.#counts.get(hash) === count ? this.#expected.get(`${hash} ${index}`) : undefined;
  }
}
