import { pb } from "../protocol/index.js";
import type { AgentLease } from "../worker/lease.js";

export type Entry = pb.RecordedEffect;

const KEYS_MAX = 1000;

export function isSettled(entry: Entry): boolean {
  return entry.state === pb.EffectState.DONE || entry.state === pb.EffectState.FAILED;
}

/** The entries of a run that one invocation of its handler knows. */
export class History {
  readonly entries = new Map<string, Entry>();
  readonly reached = new Set<string>();

  constructor(
    private readonly lease: AgentLease,
    public runId: string,
  ) {}

  settled(key: string): Entry | undefined {
    const entry = this.entries.get(key);
    return entry && isSettled(entry) ? entry : undefined;
  }

  known(key: string): Entry {
    const entry = this.entries.get(key);
    if (!entry) throw new Error(`the cluster has no entry '${key}' for run ${this.runId}`);
    return entry;
  }

  /** Reads these entries, or all of them. */
  async read(keys?: string[]): Promise<void> {
    const pages = await this.lease.retry(() =>
      this.lease.transport.allPages("GetRun", { runId: this.runId, keys }),
    );
    for (const entry of pages.flatMap((page) => page.entries))
      if (!entry.derived) this.entries.set(entry.key, entry);
  }

  async readUnsettled(keys: string[]): Promise<void> {
    const stale = keys.filter((key) => !this.settled(key));
    while (stale.length) await this.read(stale.splice(0, KEYS_MAX));
  }

  /** Keeps the entry from a write's response, or reads it if the response shortened it. */
  accept(key: string, entry: Entry): Entry | Promise<Entry> {
    if (entry.truncated && isSettled(entry)) return this.read([key]).then(() => this.known(key));
    if (isSettled(entry) || !this.settled(key)) this.entries.set(key, entry);
    return this.known(key);
  }

  /** Whether an earlier invocation got further than this one has. */
  isReplaying(): boolean {
    return [...this.entries].some(
      ([key, entry]) => !this.reached.has(key) && !this.#isSkipped(key, entry),
    );
  }

  /** A replay skips whatever was recorded inside a finished step or effect. */
  #isSkipped(key: string, entry: Entry): boolean {
    while (key.includes("/")) {
      key = key.slice(0, key.lastIndexOf("/"));
      const end = this.settled(key)?.endedPosition ?? Infinity;
      if (this.reached.has(key) && entry.begunPosition <= end) return true;
    }
    return false;
  }
}
