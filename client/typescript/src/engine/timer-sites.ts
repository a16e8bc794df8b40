// Names a timer by the code that set it. A limiter that lets a sibling's operation begin sooner or
// later than before does not change this name.
import { createHash } from "node:crypto";
import { readStack } from "./call-sites.js";

const FRAMES_READ = 20;
// These include the SDK's hook. Deeper frames show how the worker started the handler.
const FRAMES_USED = 8;
// Reading a stack is slow.
const TIMERS_MAX = 1000;

/** Counts the timers that the code sets between two outcomes. */
export class TimerSites {
  readonly #counts = new Map<string, number>();
  #total = 0;

  constructor(private readonly delivered: string) {}

  /** Call this while a timer is being set. */
  next(): string | undefined {
    if (++this.#total > TIMERS_MAX) return undefined;
    // Workers may have the same code in different folders.
    const site = readStack(FRAMES_READ)
      .split("\n")
      .filter((frame) => !/\bnode:|^\s*at async /.test(frame))
      .flatMap((frame) => /:\d+:\d+(?=\)?$)/.exec(frame) ?? [])
      .slice(0, FRAMES_USED)
      .join("");
    const index = this.#counts.get(site) ?? 0;
    this.#counts.set(site, index + 1);
    const hash = createHash("sha256").update(`${site} ${index} ${this.delivered}`);
    return hash.digest("base64url").slice(0, 8);
  }
}
