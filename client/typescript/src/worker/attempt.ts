import { Invocation } from "../engine/invocation.js";
import { outside } from "../engine/scope.js";
import { type Host, Pin, recheckMillis } from "../engine/suspension.js";
import { HandlerExit, LeaseLost } from "../errors.js";
import { describe } from "../failures.js";
import { handled, Latch } from "../latch.js";
import type { Init, pb } from "../protocol/index.js";
import { Run } from "../run/run.js";
import { now } from "../time.js";
import { complete, fail, release } from "./grant.js";
import type { AgentLease } from "./lease.js";
import { grantKey } from "./messages.js";
import type { Cached } from "./run-cache.js";
import type { QueueHandler, Slots } from "./slots.js";

// How long a woken handler stays without progress. It may hold a lock that running ones wait for.
const STALL_MILLIS = 5000;
// An older push may have a lease that is nearly over.
const PUSH_MILLIS_MAX = 1000;

/** One call of a task's handler, through its suspensions, up to the report of its outcome. */
export class Attempt implements Host, Cached {
  readonly live: Invocation;
  /** A later grant of the task that arrived on the stream. */
  nextGrant?: pb.Grant;
  /** The outcomes that the cluster has last pushed with a grant. */
  pushed?: pb.RunOutcomes;
  #hasResumed = false;
  #stopped = false;
  #adopting = false;
  #wanted = false;
  #parked = new Latch();
  #woken = new Latch();
  #evicted = new Latch();

  constructor(
    private readonly lease: AgentLease,
    readonly grant: pb.Grant,
    private readonly slots: Slots,
  ) {
    this.live = new Invocation(lease, grant, this);
  }

  /** If the outcome cannot be reported and the task is still held, a renewal redelivers it. */
  async run(handler: QueueHandler, redelivered: boolean): Promise<void> {
    const { lease, live, grant, slots } = this;
    let outcomes;
    try {
      do {
        try {
          // The intake registers a whole batch of grants before any of their handlers starts.
          // A call in progress must not time out while it waits for a slot.
          if (outcomes) await live.scheduler.resumed(outcomes);
          else {
            await slots.take();
            // A redelivered grant may have ended while it was on its way.
            const { taskId, fence } = grant;
            if (redelivered) await lease.retry(() => lease.extensions.add({ taskId, fence }));
            void live.run(() => handler(new Run(live, lease.client)));
          }
          this.#adopting = false;
          await this.#parked.wait(Infinity, live.scheduler.closed);
        } finally {
          slots.release();
        }
        if (!this.isParked) return await this.#report();
      } while ((outcomes = await this.#waitInCache()));
    } catch (error) {
      live.stop(describe(error));
    } finally {
      lease.drop(grantKey(grant));
    }
  }

  get isParked(): boolean {
    return this.#parked.done;
  }

  get cacheSize(): number | undefined {
    return this.slots.draining ? undefined : this.slots.cache.size;
  }

  get stopsAt(): number {
    return this.slots.stopsAt;
  }

  get isNotified(): boolean {
    return this.slots.streaming;
  }

  get isRestless(): boolean {
    return this.slots.cache.restless.has(this.grant.taskId);
  }

  get hasRoomForCall(): boolean {
    return this.slots.cache.hasRoomForCall;
  }

  get expectsSlot(): boolean {
    return this.#hasResumed && this.slots.hasSpare;
  }

  get hasTimers(): boolean {
    return this.live.scheduler.timers.hasPending();
  }

  get pin(): Pin {
    return this.live.scheduler.pin;
  }

  parked(cached: boolean): void {
    this.#parked.set();
    if (!cached || (this.slots.draining && !this.recall())) this.evict();
  }

  evict(): void {
    this.slots.cache.remove(this);
    this.#evicted.set();
  }

  wanted(): void {
    if (this.#wanted || !this.isParked) return;
    this.#wanted = true;
    this.#woken.set();
  }

  /** The cluster reports that the run's wait has ended. */
  changed(): void {
    if (this.isParked) this.#woken.set();
    else this.live.scheduler.notified();
  }

  /** Takes the grant back for a call in progress. Returns whether that is still under way. */
  recall(): boolean {
    if (this.live.journal.held.done || this.pin !== Pin.CALL) return false;
    this.wanted();
    return true;
  }

  refresh(): void {
    if (this.live.journal.held.done) this.live.scheduler.notified();
  }

  /** Returns whether this attempt takes care of a later grant of its task. */
  offer(grant: pb.Grant): boolean {
    if (this.#adopting || this.live.journal.held.done) return false;
    this.nextGrant = grant;
    this.#woken.set();
    return true;
  }

  /** A suspension ends the grant too, and is no reason to stop. */
  lose(why: string): void {
    if (this.#adopting || this.live.journal.held.done) this.stop(why);
  }

  /** Gives up the run. A handler that ignores this can start nothing more. */
  stop(why: string): void {
    if (this.live.root.closed) return;
    this.#stopped = true;
    this.live.stop(why);
  }

  /** Returns the new outcomes once the run has a grant again. */
  async #waitInCache(): Promise<pb.RunOutcomes | undefined> {
    const { live, slots } = this;
    this.lease.drop(grantKey(this.grant));
    if (!this.#evicted.done) slots.cache.add(this, live.history.bytes);
    const parked = now();
    let patience = Infinity;
    try {
      while (!(await this.#evicted.wait(patience, this.#woken, live.scheduler.closed))) {
        if (live.root.closed) return undefined;
        if (!this.#woken.done) break;
        const inCall = this.pin === Pin.CALL;
        if (inCall || (slots.free && !slots.resuming.size)) slots.reserve();
        else if (!(await this.#queueForSlot())) break;
        this.#woken = new Latch();
        try {
          if (this.#isPushed && now() - parked < PUSH_MILLIS_MAX) return this.#adopt(this.pushed!);
          const { outcomes } = await this.#resume({ claim: true, seen: live.history.seen });
          if (outcomes.grant.fence) return this.#adopt(outcomes);
        } finally {
          if (this.isParked) slots.release();
        }
        patience = inCall ? Infinity : STALL_MILLIS;
      }
    } finally {
      slots.cache.remove(this);
    }
    // Two adjacent immediates enclose exactly the microtasks of this handler's unwinding.
    setImmediate(() => this.#unwind());
    await new Promise((resolve) => setImmediate(resolve));
    live.onLate = () => this.#wakePinned();
    return undefined;
  }

  get #isPushed(): boolean {
    return (this.pushed?.grant.fence ?? 0) > this.grant.fence;
  }

  async #queueForSlot(): Promise<boolean> {
    const { slots } = this;
    const { closed } = this.live.scheduler;
    const slot = new Latch();
    const since = now();
    slots.resuming.add(slot);
    // A short history is cheap to replay.
    const patience = Math.min(STALL_MILLIS, 50 + this.live.history.bytes / 5);
    // A grant must not wait, because its lease and its timeout are running.
    while (!(slot.done || closed.done || this.#evicted.done || this.nextGrant || this.#isPushed)) {
      const left = Math.max(since, slots.releasedAt) + patience - now();
      if (left <= 0) break;
      this.#woken = new Latch();
      await slot.wait(left, this.#woken, closed, this.#evicted);
    }
    this.#woken.set();
    if (!slots.resuming.delete(slot)) return true;
    if (!slots.free || closed.done || this.#evicted.done) return false;
    slots.reserve();
    return true;
  }

  #unwind(): void {
    const { scheduler, history } = this.live;
    if (scheduler.stirred) this.#wakePinned();
    else if (this.#wanted || this.#woken.done) void this.#resume({});
    else if ((this.pin === Pin.CALL || this.hasTimers) && !this.slots.draining)
      void this.#resume({ delayMillis: recheckMillis(history) });
    scheduler.close(new HandlerExit("the run is suspended"));
  }

  /** A branch was behind something that is not recorded, where a replay would find it again. */
  #wakePinned(): void {
    this.live.onLate = undefined;
    this.slots.cache.markRestless(this.grant.taskId);
    void this.#resume({});
  }

  #resume(resume: Init<pb.ResumeRun>): Promise<pb.RunResult> {
    return handled(outside(() => this.live.journal.send({ resume })));
  }

  #adopt(outcomes: pb.RunOutcomes): pb.RunOutcomes {
    const { fence, attempt, leaseMillis } = outcomes.grant;
    this.lease.hold([Object.assign(this.grant, { fence, attempt, leaseMillis })]);
    this.#parked = new Latch();
    this.#woken = new Latch();
    this.#evicted = new Latch();
    this.#wanted = false;
    this.#adopting = this.#hasResumed = true;
    if (this.nextGrant && this.nextGrant.fence <= fence) this.nextGrant = undefined;
    // The new grant has its own reservation, of which the handler has used nothing yet.
    const spent = this.live.spent?.map((charge) => ({ ...charge, amount: 0 }));
    if (spent) this.live.scheduler.exchange.queue({ spending: { spent } });
    return outcomes;
  }

  #report(): Promise<void> | undefined {
    const { lease, grant, live } = this;
    const outcome = live.ended.value ?? live.outcome;
    if (this.#stopped || !outcome) return undefined;
    if (live.ended.value instanceof LeaseLost) return release(lease, grant);
    return outcome instanceof Error
      ? fail(lease, grant, outcome, live)
      : complete(lease, grant, outcome, live.commit, live.continuation);
  }
}
