import { setTimeout as sleep } from "node:timers/promises";
import { MessageChannel, type MessagePort, type Worker as Thread } from "node:worker_threads";
import type { Client } from "../client.js";
import type { Init, pb } from "../protocol/index.js";
import { now } from "../time.js";
import { errorFor, isTransient } from "../transport/status.js";
import type { Transport } from "../transport/transport.js";
import { AgentCalls } from "./agent-calls.js";
import {
  type Agent,
  GRANT,
  type Hold,
  type Notice,
  type Registration,
  type Update,
} from "./messages.js";

const DROP_MILLIS = 20;
const LATE_MILLIS = 600_000;

/** The main thread's view of a registration whose leases the lease thread keeps. */
export class AgentLease extends AgentCalls {
  onLost?: (grant: pb.HeldGrant, why: string) => void;
  onRenewed?: () => void;
  onMissing?: (grant: pb.Grant) => void;
  reports = 0;
  readonly #expires = new BigInt64Array(new SharedArrayBuffer(8));
  readonly #port: MessagePort;
  readonly #dropped: string[] = [];
  #dropTimer?: NodeJS.Timeout;

  constructor(
    readonly client: Client,
    transport: Transport,
    agent: Agent,
    millis: number,
    thread: Thread,
  ) {
    super(transport, agent);
    const { port1, port2 } = new MessageChannel();
    this.#expires[0] = BigInt(now() + millis);
    thread.postMessage(
      { agent, millis, expires: this.#expires, port: port2 } satisfies Registration,
      [port2],
    );
    this.#port = port1.on("message", (notice: Notice) => {
      if (notice.kind === "lost") this.onLost?.(notice.grant, notice.why);
      else if (notice.kind === "renewed") this.onRenewed?.();
      else if (notice.kind === "missing") this.onMissing?.(GRANT.decode(Buffer.from(notice.grant)));
      else this.ended.set(errorFor(notice.reason, notice.why));
    });
    this.ended.onDone(() => {
      port1.postMessage("close" satisfies Update);
    });
  }

  get expired(): boolean {
    return this.ended.done || now() >= Atomics.load(this.#expires, 0);
  }

  /** Must be called before the handlers start, because they may block. */
  hold(grants: pb.Grant[]): void {
    if (!grants.length && !this.#dropped.length) return;
    const hold = grants.map((grant): Hold => [grant.taskId, grant.fence, grant.leaseMillis]);
    this.#port.postMessage({ at: now(), hold, drop: this.#dropped.splice(0) } satisfies Update);
  }

  drop(key: string): void {
    this.#dropped.push(key);
    if (this.#dropTimer) return;
    this.#dropTimer = setTimeout(() => {
      this.#dropTimer = undefined;
      this.hold([]);
    }, DROP_MILLIS);
  }

  /** Offers the result of a call that finished although the lease has ended. */
  async reportLate(item: Init<pb.RunItem>): Promise<void> {
    for (const deadline = now() + LATE_MILLIS; now() < deadline; await sleep(200)) {
      try {
        await this.transport.call("AdvanceRuns", { ...this.agent, late: true, items: [item] });
        return;
      } catch (error) {
        if (!isTransient(error)) return;
      }
    }
  }

  /** Releases the agent's tasks without using an attempt. */
  async deregister(): Promise<void> {
    this.ended.set(undefined);
    try {
      // Another worker would repeat a call whose task is released before its result arrives.
      await this.transport.leader.find(now() + this.transport.settings.timeout);
      while (this.reports) await sleep(20);
      await this.transport.call("DeregisterAgent", this.agent);
    } catch (error) {
      if (isTransient(error)) throw error;
    }
  }
}
