import { receiveMessageOnPort } from "node:worker_threads";
import { type CaxtonError, LeaseLost } from "../errors.js";
import { asError } from "../failures.js";
import { Latch } from "../latch.js";
import type { Init, pb } from "../protocol/index.js";
import { now } from "../time.js";
import { Batcher } from "../transport/batcher.js";
import type { Transport } from "../transport/transport.js";
import { AgentCalls } from "./agent-calls.js";
import {
  GRANT,
  grantKey,
  type Hold,
  type Notice,
  type Registration,
  type Update,
} from "./messages.js";

const TICK_MILLIS = 50;
// The cluster grants less than this only when the task is about to time out.
const LEASE_MILLIS_MIN = 500;

interface Held extends pb.HeldGrant {
  due: number;
  expires: number;
  stopped: boolean;
}

/** Keeps the leases of one agent and its tasks. It lives on the lease thread. */
export class Renewer extends AgentCalls {
  readonly #held = new Map<string, Held>();
  readonly #renewals = new Batcher((renewals: Init<pb.Renewal>[]) =>
    this.call("RenewAgents", { renewals }),
  );

  constructor(
    transport: Transport,
    private readonly registration: Registration,
  ) {
    super(transport, registration.agent);
  }

  async run(): Promise<void> {
    this.#renew().catch((error: unknown) => {
      this.ended.set(error as CaxtonError);
    });
    while (!(await this.ended.wait(TICK_MILLIS))) this.#tick();
    Atomics.store(this.registration.expires, 0, 0n);
    const error = this.ended.value;
    if (error) this.#tell({ kind: "ended", reason: error.reason, why: error.message });
    this.registration.port.close();
  }

  #tell(notice: Notice): void {
    this.registration.port.postMessage(notice);
  }

  /** Updates are read in bulk, because most tasks end long before their first extension. */
  #readUpdates(): void {
    for (let next; (next = receiveMessageOnPort(this.registration.port));) {
      const update = next.message as Update;
      if (update === "close") {
        this.ended.set(undefined);
        return;
      }
      // A task that is timing out stays held, so that it is not delivered again.
      for (const key of update.drop) if (!this.#held.get(key)?.stopped) this.#held.delete(key);
      for (const hold of update.hold) this.#hold(hold, update.at);
    }
  }

  #hold([taskId, fence, millis]: Hold, at: number): void {
    const held = { taskId, fence, due: at + millis / 3, expires: at + millis, stopped: false };
    const key = grantKey(held);
    if (!this.#held.has(key)) this.#held.set(key, held);
  }

  #tick(): void {
    this.#readUpdates();
    const time = now();
    for (const held of this.#held.values()) {
      if (time >= held.expires && !held.stopped) {
        held.stopped = true;
        this.#tell({
          kind: "lost",
          grant: held,
          why: "the attempt timed out, or its lease could not be extended",
        });
      }
      if (time >= held.due)
        this.#extend(held).catch((error: unknown) => {
          this.#lose(held, asError(error).message);
        });
    }
  }

  #lose(grant: pb.HeldGrant, why: string): void {
    if (this.#held.delete(grantKey(grant))) this.#tell({ kind: "lost", grant, why });
  }

  async #extend(held: Held): Promise<void> {
    const sent = now();
    held.due = Infinity;
    const { leaseMillis } = await this.retry(() => this.extensions.add(held));
    held.expires = sent + leaseMillis;
    held.due = sent + leaseMillis / 3;
    // A release uses no attempt, so it is wrong for a task that is timing out.
    if (held.stopped && leaseMillis >= LEASE_MILLIS_MIN) {
      // The cluster never takes a release with a delay for a suspension.
      await this.releases.add({ ...held, delayMillis: 1 });
    }
  }

  async #renew(): Promise<void> {
    const { millis, expires } = this.registration;
    let sent;
    do {
      sent = now();
      const renewal = this.retry(() => {
        this.#readUpdates();
        return this.#renewals.add({
          ...this.agent,
          listsHeldFences: true,
          heldGrants: [...this.#held.values()],
        });
      });
      if (!(await Latch.of(renewal).wait(Number(Atomics.load(expires, 0)) - sent, this.ended))) {
        throw new LeaseLost("the lease could not be renewed in time", "AGENT_LOST");
      }
      const { renewed } = await renewal;
      // The cluster counts from a later moment, so it never ends the lease earlier.
      Atomics.store(expires, 0, BigInt(sent + renewed.leaseMillis));
      this.#tell({ kind: "renewed" });
      for (const grant of renewed.lostGrants)
        this.#lose(grant, "the worker no longer holds the run");
      // These include the grants that a blocked main thread has not read yet.
      for (const grant of renewed.missingGrants) {
        this.#hold([grant.taskId, grant.fence, grant.leaseMillis], sent);
        const held = this.#held.get(grantKey(grant));
        if (held && held.due < Infinity) held.due = 0;
        this.#tell({ kind: "missing", grant: GRANT.encode(grant) });
      }
    } while (!(await this.ended.wait(sent + millis / 3 - now())));
  }
}
