import { setTimeout as sleep } from "node:timers/promises";
import type { CaxtonError } from "../errors.js";
import { warn } from "../failures.js";
import { handled } from "../latch.js";
import { MessageType, type pb } from "../protocol/index.js";
import { now } from "../time.js";
import { opened } from "../transport/payload-fields.js";
import { hasReason, isTransient } from "../transport/status.js";
import type { Stream } from "../transport/stream.js";
import { Attempt } from "./attempt.js";
import { release } from "./grant.js";
import type { AgentLease } from "./lease.js";
import type { RunCache } from "./run-cache.js";
import { type Served, Slots } from "./slots.js";

const OUTCOMES = new MessageType<pb.RunOutcomes>("RunOutcomes");
const UNWIND_MILLIS = 1000;
const LEVEL_CHECK_MILLIS = 30_000;

/** Keeps a grant stream open at the leader, with credit for the free slots. */
export class Intake {
  readonly #attempts = new Map<string, Attempt>();
  readonly #slots: Slots;
  // A renewal or a resume can deliver a grant before the stream does, so fences up to this one are checked.
  #redeliveredFence = 0;
  #stream?: Stream<"StreamGrants">;
  #credit = 0;
  #nextLevelCheck = 0;
  #warned = false;
  #crediting?: NodeJS.Immediate;
  // The cluster reports no changes while the stream is still opening, so some renewals ask again.
  #refreshes = 0;

  constructor(
    private readonly lease: AgentLease,
    private readonly served: Served,
    cache: RunCache,
  ) {
    this.#slots = new Slots(served.concurrency, cache, () => this.#scheduleCredit());
    lease.onLost = (grant, why) => this.#holder(grant)?.lose(why);
    lease.onMissing = (grant) => this.#take([grant], true);
    lease.onRenewed = () => this.#refreshWaits();
    lease.ended.onDone(() => this.#stop("the worker's lease has ended"));
    void this.#read();
  }

  /** Takes no more tasks, and stops the handlers that have not finished by the deadline. */
  async drain(deadline: number): Promise<void> {
    this.#slots.draining = true;
    this.#slots.stopsAt = deadline;
    // Calls in suspended runs get the grace period too, but a draining agent is granted nothing.
    const recalled = Math.min(deadline, now() + UNWIND_MILLIS);
    while (now() < recalled && [...this.#attempts.values()].filter((each) => each.recall()).length)
      await sleep(10);
    void handled(this.lease.call("DrainAgent", {}));
    this.#stream?.close();
    for (const attempt of this.#attempts.values()) if (attempt.isParked) attempt.evict();
    while (this.#attempts.size && !this.lease.ended.done && now() < deadline)
      await this.lease.ended.wait(10);
    this.#stop("the worker is stopping");
    await Promise.all(
      [...this.#attempts.values()].map(({ live }) => live.unwound.wait(UNWIND_MILLIS)),
    );
  }

  #stop(why: string): void {
    this.#slots.draining = true;
    this.#stream?.close();
    for (const attempt of this.#attempts.values()) attempt.stop(why);
  }

  #holder({ taskId, fence }: pb.HeldGrant): Attempt | undefined {
    const attempt = this.#attempts.get(taskId);
    return attempt?.grant.fence === fence ? attempt : undefined;
  }

  async #read(): Promise<void> {
    for (let pause = 10; !this.#slots.draining; pause = Math.min(2 * pause, 500)) {
      const pushChanges = now() >= this.#nextLevelCheck;
      try {
        for await (const response of await this.#open(pushChanges)) {
          this.lease.olderCluster = !pushChanges;
          pause = 10;
          this.#onGrants(response);
        }
      } catch (error) {
        if (hasReason(error, "AGENT_DRAINING")) return;
        if (hasReason(error, "UNSUPPORTED") && pushChanges) {
          if (!this.lease.olderCluster)
            warn("replays keep their order only after 'caxton cluster raise-level'");
          this.lease.olderCluster = true;
          this.#nextLevelCheck = now() + LEVEL_CHECK_MILLIS;
        } else if (!isTransient(error) && !hasReason(error, "STREAM_REPLACED", "LIMIT_REACHED"))
          this.lease.ended.set(error as CaxtonError);
      } finally {
        this.#setStreaming(false);
      }
      await this.lease.ended.wait(pause);
    }
  }

  async #open(pushChanges: boolean): Promise<Stream<"StreamGrants">> {
    const { transport, agent, client } = this.lease;
    const stream = (this.#stream = await transport.stream("StreamGrants"));
    if (this.#slots.draining) stream.close();
    this.#credit = this.#slots.free;
    const heldGrants = [...this.#attempts.values()].flatMap((each) =>
      each.isParked ? (each.nextGrant ?? []) : each.grant,
    );
    stream.send({
      open: {
        ...agent,
        fleet: client.fleet,
        queues: [this.served.queue],
        credit: this.#credit,
        heldGrants,
        pushCancellations: true,
        // An older cluster also rejects a field that is false.
        pushChanges: pushChanges || undefined,
      },
    });
    if (!pushChanges) setTimeout(() => stream.close(), LEVEL_CHECK_MILLIS).unref();
    this.#setStreaming(true);
    return stream;
  }

  #setStreaming(streaming: boolean): void {
    this.#slots.streaming = streaming;
    this.#refreshes = 3;
    this.#refreshWaits();
  }

  #refreshWaits(): void {
    if (this.#refreshes-- > 0) for (const attempt of this.#attempts.values()) attempt.refresh();
  }

  #onGrants(response: pb.StreamGrantsResponse): void {
    const { grants, redelivered, cancelled, changed, resumed, atLimit } = response;
    if (!redelivered) this.#credit -= grants.length;
    this.#take(grants, redelivered);
    for (const grant of cancelled) this.#holder(grant)?.stop("the run was cancelled");
    if (atLimit && !this.#warned) {
      this.#warned = true;
      warn(
        `runs of ${this.served.queue} are waiting because this worker is at its concurrency limit ` +
          `of ${this.served.concurrency}. Raise concurrency, or start more workers`,
      );
    }
    for (const outcomes of resumed.map((each) =>
      opened(this.lease.transport.envelopes, OUTCOMES, each),
    )) {
      const attempt = this.#attempts.get(outcomes.grant.taskId);
      if (attempt) attempt.pushed = outcomes;
    }
    for (const run of changed) {
      // Any worker may claim a run that has been evicted from the cache.
      if (!this.#attempts.has(run.taskId)) void handled(this.lease.send({ ...run, resume: {} }));
      else this.#holder(run)?.changed();
    }
  }

  #take(grants: pb.Grant[], redelivered: boolean): void {
    this.lease.hold(grants);
    for (const grant of grants) {
      const earlier = this.#attempts.get(grant.taskId);
      if (earlier && grant.fence <= earlier.grant.fence) continue;
      if (redelivered) this.#redeliveredFence = Math.max(this.#redeliveredFence, grant.fence);
      if (earlier?.offer(grant)) continue;
      earlier?.stop("the run was granted again");
      if (this.#slots.draining) {
        void handled(release(this.lease, grant));
        continue;
      }
      const attempt = new Attempt(this.lease, grant, this.#slots);
      this.#attempts.set(grant.taskId, attempt);
      const first = grant.fence;
      void attempt.run(this.served.handler, grant.fence <= this.#redeliveredFence).then(() => {
        if (grant.fence !== first)
          this.#redeliveredFence = Math.max(this.#redeliveredFence, grant.fence);
        if (this.#attempts.get(grant.taskId) === attempt) this.#attempts.delete(grant.taskId);
        if (attempt.nextGrant) this.#take([attempt.nextGrant], true);
      });
    }
    this.#scheduleCredit();
  }

  /** Handlers that end in the same iteration share one message. */
  #scheduleCredit(): void {
    if (this.#crediting) return;
    this.#crediting = setImmediate(() => {
      this.#crediting = undefined;
      const credit = this.#slots.free - this.#credit;
      if (credit < 0 && !this.lease.olderCluster) {
        this.#credit += credit;
        this.#stream?.send({ withdrawnCredit: -credit });
      } else if (credit > 0 && 3 * credit >= this.#credit) {
        this.#credit += credit;
        this.#stream?.send({ credit });
      }
    });
  }
}
