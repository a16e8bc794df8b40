import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import type { Worker as Thread } from "node:worker_threads";
import type { Client } from "../client.js";
import { warn } from "../failures.js";
import { Latch } from "../latch.js";
import { now } from "../time.js";
import { errorFor, hasReason, isTransient } from "../transport/status.js";
import type { Transport } from "../transport/transport.js";
import { Intake } from "./intake.js";
import { AgentLease } from "./lease.js";
import type { RunCache } from "./run-cache.js";
import type { Served } from "./slots.js";

const CLOSE_MILLIS = 3000;
// The cluster recognizes the agents of one process by this text, and a host's name can change.
const INSTANCE = `${hostname()} pid ${process.pid}`;

/** Serves one queue as its own agent, so that a backlog in one function cannot starve another. */
export class QueueAgent {
  readonly #id: string;
  #lease!: AgentLease;
  #intake!: Intake;

  constructor(
    private readonly client: Client,
    private readonly transport: Transport,
    private readonly cache: RunCache,
    private readonly served: Served,
    private readonly leaseMillis: number,
    private readonly thread: Thread,
    private readonly stopping: Latch<unknown>,
  ) {
    this.#id = `${served.queue.slice(0, 64).replace(/[:/]/g, "-")}-${randomUUID().slice(-12)}`;
  }

  async register(): Promise<void> {
    const { client, transport, leaseMillis } = this;
    const agentId = this.#id;
    const { queue, version, functions, keyed } = this.served;
    const request = { agentId, leaseMillis, instance: INSTANCE };
    const { agent } = await transport
      .call("RegisterAgent", { ...request, worker: { queue, version, functions, keyed } })
      .catch((error: unknown) => {
        // A cluster below feature level 12 suits only a worker that has nothing to declare.
        if (!hasReason(error, "UNSUPPORTED")) throw error;
        if (version || functions.length)
          throw errorFor(
            "UNSUPPORTED",
            "version, declareOptions and pauseOnFailure need feature level 12; upgrade the cluster and run 'caxton cluster raise-level'",
          );
        return transport.call("RegisterAgent", request);
      });
    if (this.stopping.done)
      throw new Error("the worker stopped while it was registering", {
        cause: this.stopping.value,
      });
    this.#lease = new AgentLease(
      client,
      transport,
      { agentId, epoch: agent.epoch },
      leaseMillis,
      this.thread,
    );
    this.#intake = new Intake(this.#lease, this.served, this.cache);
  }

  /** Registers again whenever the lease is lost. Throws if the worker cannot continue. */
  async supervise(): Promise<void> {
    while (!(await this.stopping.wait(Infinity, this.#lease.ended))) {
      const error = this.#lease.ended.value;
      if (!error) return;
      if (!hasReason(error, "AGENT_LOST", "NOT_FOUND")) throw error;
      warn(`the worker of ${this.served.queue} is registering again: ${error.message}`);
      try {
        // After an outage the old epoch may still hold tasks. This saves them an attempt.
        await this.#lease.deregister();
        await this.register();
      } catch (failure) {
        if (!isTransient(failure)) throw failure;
        await this.stopping.wait(1000);
      }
    }
  }

  async stop(grace: number): Promise<void> {
    const deadline = now() + grace;
    await this.#intake.drain(deadline);
    // An outage must not extend the grace period.
    const left = this.transport.leader.current() ? Infinity : deadline - now();
    await Latch.of(this.#lease.deregister()).wait(Math.min(left, CLOSE_MILLIS));
  }
}
