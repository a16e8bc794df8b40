import { randomUUID } from "node:crypto";
import { type Entry, isSettled } from "../../engine/history.js";
import type { Agent, Item } from "../../engine/journal.js";
import { type Init, MessageType, pb } from "../../protocol/index.js";
import { Envelopes } from "../../transport/envelopes.js";
import type { Transport } from "../../transport/transport.js";

const RESULT = new MessageType<pb.RunResult>("RunResult");
const complete = (result: Init<pb.RunResult>) => RESULT.complete(result);

export const never = () => new Promise<never>(() => undefined);

/** Takes the cluster's place for one pass. Only values and cancellations get new outcomes. */
export class ReplayLog implements Agent {
  readonly expired = false;
  readonly olderCluster = false;
  reports = 0;
  readonly entries = new Map<string, Entry>();
  /** The first item that the pass sent for each key. */
  readonly writes = new Map<string, Item>();
  readonly transport = {
    envelopes: new Envelopes(),
    settings: { fleet: randomUUID() },
    allPages: (_: "GetRun", { keys = [...this.entries.keys()] }) =>
      Promise.resolve([
        { run: { outcomes: this.outcomes }, entries: keys.map((key) => this.entries.get(key)) },
      ]),
  } as unknown as Transport;

  constructor(
    entries: Init<Entry>[],
    private outcomes: number,
  ) {
    for (const entry of entries) this.#put(entry);
  }

  send(item: Item): Promise<pb.RunResult> {
    const { key, origin, step } = item;
    if (!key) return Promise.resolve(complete({}));
    if (!this.writes.has(key)) this.writes.set(key, item);
    if (item.ask || item.end) return never();
    if (item.begin) return Promise.resolve(complete({ begun: true }));
    const known = this.entries.get(key);
    const { DONE, FAILED, WAITING } = pb.EffectState;
    if (step) {
      const kind = step.value ? pb.EntryKind.VALUE : pb.EntryKind.STEP;
      const state = step.failure ? FAILED : DONE;
      this.#put({
        ...step,
        key,
        origin,
        kind,
        state,
        outcome: ++this.outcomes,
        endedWallMillis: Date.now(),
      });
    } else if (!known) this.#put({ key, origin, state: WAITING });
    else if (item.cancel && !isSettled(known))
      this.#put({ ...known, state: FAILED, cancelled: true, outcome: ++this.outcomes });
    return Promise.resolve(complete({ effect: this.entries.get(key) }));
  }

  async call(name: string, request: unknown): Promise<never> {
    if (name !== "AdvanceRuns") return never();
    const { items } = request as { items: Item[] };
    return { results: await Promise.all(items.map((item) => this.send(item))) } as never;
  }

  reportLate(): Promise<void> {
    return Promise.resolve();
  }

  retry<T>(call: () => Promise<T>): Promise<T> {
    return call();
  }

  #put(entry: Init<Entry>): void {
    const { effect } = complete({ effect: entry });
    this.entries.set(effect.key, effect);
    this.outcomes = Math.max(this.outcomes, effect.outcome);
  }
}
