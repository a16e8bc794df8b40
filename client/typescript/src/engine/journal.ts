import { randomInt } from "node:crypto";
import { LeaseLost } from "../errors.js";
import { Latch } from "../latch.js";
import type { Init, pb, Request, Response, RpcName } from "../protocol/index.js";
import type { Envelopes } from "../transport/envelopes.js";
import type { Transport } from "../transport/transport.js";
import type { Entry, History } from "./history.js";
import { translate } from "./older-cluster.js";

const KEYS_MAX = 1000;

export type Item = Init<pb.RunItem>;

export function newToken(): number {
  return randomInt(1, 2 ** 48);
}

/** The registration under which a handler runs. */
export interface Agent {
  readonly transport: Transport;
  readonly expired: boolean;
  /** The cluster is known to be below feature level 12. */
  readonly olderCluster: boolean;
  /** Counts the results that are being recorded. The registration must outlast them. */
  reports: number;
  send(item: Item): Promise<pb.RunResult>;
  reportLate(item: Item): Promise<void>;
  call<N extends RpcName>(name: N, request: Request<N>): Promise<Response<N>>;
  retry<T>(call: () => Promise<T>): Promise<T>;
}

/** Reads and writes a run's entries under the grant that its invocation currently has. */
export class Journal {
  /** Unset from the moment that a suspension is sent until the run has a grant again. */
  held = new Latch();
  resumedAt = 0;
  /** The last response said that an operator has paused the run. */
  paused = false;
  olderCluster: boolean;
  readonly #token = newToken();

  constructor(
    private readonly agent: Agent,
    private readonly grant: pb.Grant,
    private readonly history: History,
  ) {
    this.olderCluster = agent.olderCluster;
    this.held.set();
  }

  get envelopes(): Envelopes {
    return this.agent.transport.envelopes;
  }

  /** With `isResult`, the item is worth recording even if the lease has ended. */
  async send(item: Item, isResult = false, after?: Latch): Promise<pb.RunResult> {
    if (isResult) this.agent.reports++;
    try {
      if (after && !after.done) await after.wait();
      if (!this.held.done && !item.awaits && !item.resume) await this.held.wait();
      if (this.olderCluster) return await this.#sendOlder(item);
      const result = await this.agent.send(this.#addressed(item));
      this.history.runId ||= result.runId;
      this.paused = result.paused;
      return result;
    } catch (error) {
      if (isResult && error instanceof LeaseLost) await this.agent.reportLate(item);
      throw error;
    } finally {
      if (isResult) this.agent.reports--;
    }
  }

  async sendInOrder(items: Item[]): Promise<pb.RunResult[]> {
    if (items.length === 1 || this.olderCluster) {
      const results = [];
      for (const item of items) results.push(await this.send(item));
      return results;
    }
    const request = { items: items.map((item) => this.#addressed(item)) };
    const { results } = await this.agent.call("AdvanceRuns", request);
    this.history.runId ||= results[0]!.runId;
    this.paused = results.some((result) => result.paused);
    return results;
  }

  async readAll(keys?: string[]): Promise<[pb.RunSummary, Entry[]]> {
    const pages = await this.agent.retry(() =>
      this.agent.transport.allPages("GetRun", { runId: this.history.runId, keys }),
    );
    const { run } = pages[0]!;
    const entries = pages.flatMap((page) => page.entries).filter((each) => !each.derived);
    if (!keys && run.outcomes) this.olderCluster = false;
    if (this.olderCluster) for (const entry of entries) entry.outcome = 0;
    return [run, entries];
  }

  async read(keys: string[]): Promise<Entry[]> {
    const entries = [];
    for (let start = 0; start < keys.length; start += KEYS_MAX)
      entries.push(...(await this.readAll(keys.slice(start, start + KEYS_MAX)))[1]);
    return entries;
  }

  readParts(count: number): Promise<pb.Part[]> {
    const { transport } = this.agent;
    const parts: pb.Part[] = [];
    return this.agent.retry(async () => {
      const stream = await transport.stream("ReadParts");
      const { fleet } = transport.settings;
      // After a continuation, the first part can have any number.
      const fromSeq = (parts.at(-1)?.seq ?? 0) + 1;
      stream.send({ fleet, taskId: this.grant.taskId, fromSeq }, true);
      for await (const response of stream) if (parts.push(...response.parts) >= count) break;
      return parts;
    });
  }

  async attemptsMax(): Promise<number> {
    const request = { taskId: this.grant.taskId, resultBytesMax: 1, page: { size: 1 } };
    return (await this.agent.call("GetRun", request)).run.attemptsMax;
  }

  #sendOlder(item: Item): Promise<pb.RunResult> {
    const { taskId, fence } = this.grant;
    const send = async (plain: Item) => {
      const result = await this.agent.send(this.#addressed(plain));
      this.history.runId ||= result.runId;
      // If the level has just been raised, this invocation could not learn all numbers.
      result.effect.outcome = 0;
      return result;
    };
    return translate(item, send, (delayMillis) =>
      this.agent.call("ReleaseTasks", { releases: [{ taskId, fence, delayMillis }] }),
    );
  }

  #addressed(item: Item): Item {
    item.taskId = this.grant.taskId;
    item.fence = this.grant.fence;
    item.token ??= this.#token;
    return item;
  }
}
