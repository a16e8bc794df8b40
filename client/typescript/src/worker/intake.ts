import type { CaxtonError } from "../errors.js";
import { handled } from "../latch.js";
import type { pb } from "../protocol/index.js";
import { now } from "../time.js";
import { hasReason, isTransient } from "../transport/status.js";
import type { Stream } from "../transport/stream.js";
import { Attempt, type QueueHandler } from "./attempt.js";
import type { AgentLease } from "./lease.js";
import { grantKey } from "./messages.js";

const UNWIND_MILLIS = 1000;

export interface Served {
  queue: string;
  handler: QueueHandler;
  concurrency: number;
}

/** Keeps a grant stream open at the leader, with credit for the free slots. */
export class Intake {
  readonly #attempts = new Map<string, Attempt>();
  // Redelivered grants need no credit, so credit alone does not bound the handlers.
  readonly #waiting: Attempt[] = [];
  // A renewal can deliver a grant before the stream does, so fences up to this one are checked.
  #redeliveredFence = 0;
  #stream?: Stream<"StreamGrants">;
  #running = 0;
  #credit = 0;
  #crediting?: NodeJS.Immediate;
  #draining = false;

  constructor(
    private readonly lease: AgentLease,
    private readonly served: Served,
  ) {
    lease.onLost = (key, why) => this.#attempts.get(key)?.stop(why);
    lease.onMissing = (grant) => {
      this.#take([grant], true);
    };
    lease.ended.onDone(() => {
      this.#stop("the worker's lease has ended");
    });
    void this.#read();
  }

  /** Takes no more tasks, and stops the handlers that have not finished after `grace`. */
  async drain(grace: number): Promise<void> {
    const deadline = now() + grace;
    this.#draining = true;
    this.#stream?.close();
    while (this.#attempts.size && !this.lease.ended.done && now() < deadline)
      await this.lease.ended.wait(10);
    this.#stop("the worker is stopping");
    await Promise.all(
      [...this.#attempts.values()].map(({ unwound }) => unwound.wait(UNWIND_MILLIS)),
    );
  }

  #stop(why: string): void {
    this.#draining = true;
    this.#stream?.close();
    for (const attempt of this.#attempts.values()) attempt.stop(why);
  }

  get #free(): number {
    return Math.max(0, this.served.concurrency - this.#running - this.#waiting.length);
  }

  async #read(): Promise<void> {
    for (let pause = 10; !this.#draining; pause = Math.min(2 * pause, 500)) {
      try {
        for await (const { grants, redelivered, cancelled } of await this.#open()) {
          pause = 10;
          if (!redelivered) this.#credit -= grants.length;
          this.#take(grants, redelivered);
          for (const grant of cancelled)
            this.#attempts.get(grantKey(grant))?.stop("the run was cancelled");
        }
      } catch (error) {
        if (hasReason(error, "AGENT_DRAINING")) return;
        if (!isTransient(error) && !hasReason(error, "STREAM_REPLACED", "LIMIT_REACHED"))
          this.lease.ended.set(error as CaxtonError);
      }
      await this.lease.ended.wait(pause);
    }
  }

  async #open(): Promise<Stream<"StreamGrants">> {
    const { transport, agent, client } = this.lease;
    const stream = (this.#stream = await transport.stream("StreamGrants"));
    if (this.#draining) stream.close();
    this.#credit = this.#free;
    const heldGrants = [...this.#attempts.values()].map(({ held }) => held);
    stream.send({
      open: {
        ...agent,
        fleet: client.fleet,
        queues: [this.served.queue],
        credit: this.#credit,
        heldGrants,
        pushCancellations: true,
      },
    });
    return stream;
  }

  #take(grants: pb.Grant[], redelivered: boolean): void {
    this.lease.hold(grants);
    for (const grant of grants) {
      const key = grantKey(grant);
      if (this.#attempts.has(key)) continue;
      if (redelivered) this.#redeliveredFence = Math.max(this.#redeliveredFence, grant.fence);
      const attempt = new Attempt(this.lease, grant, grant.fence <= this.#redeliveredFence);
      if (this.#draining) {
        void handled(this.lease.releases.add(attempt.held));
      } else {
        this.#attempts.set(key, attempt);
        this.#waiting.push(attempt);
      }
    }
    this.#fillSlots();
  }

  #fillSlots(): void {
    for (
      let attempt;
      this.#running < this.served.concurrency && (attempt = this.#waiting.shift());
    ) {
      const key = grantKey(attempt.held);
      // If the outcome could not be reported and the task is still held, a renewal redelivers it.
      const forget = () => {
        this.#attempts.delete(key);
        this.lease.drop(key);
      };
      this.#running++;
      attempt.run(this.served.handler, this.#onHandled).then(forget, forget);
    }
    // Handlers that end in the same iteration share one message.
    if (!this.#crediting) this.#crediting = setImmediate(this.#giveCredit);
  }

  readonly #onHandled = () => {
    this.#running--;
    this.#fillSlots();
  };

  readonly #giveCredit = () => {
    this.#crediting = undefined;
    const credit = this.#free - this.#credit;
    if (credit > 0 && 3 * credit >= this.#credit) {
      this.#credit += credit;
      this.#stream?.send({ credit });
    }
  };
}
