import { FinalFailure, WaitCancelled } from "../errors.js";
import { Latch } from "../latch.js";
import { pb } from "../protocol/index.js";
import type { Entry } from "./history.js";
import type { LiveRun } from "./live.js";
import { Operation } from "./scope.js";
import { POLL_MAX, POLL_MIN, wait } from "./waits.js";

/** Something that a run has started. */
export interface Pending<T = unknown> {
  /** The key in the history, including scopes. */
  readonly key: string;
  /** Waits for the result, or throws the recorded failure. */
  result(): Promise<T>;
  /** Cancels the operation unless it has an outcome. An effect cannot be cancelled. */
  cancel(): Promise<void>;
}

/** A step or effect that runs in this process. Only a step has `stop`. */
export class Local<T> implements Pending<T> {
  readonly key: string;
  readonly finished: Latch;

  constructor(
    readonly operation: Operation,
    private readonly work: Promise<T>,
    readonly stop?: Latch,
  ) {
    this.key = operation.key;
    this.finished = Latch.of(work);
    operation.live.concurrent = true;
  }

  async finish(): Promise<void> {
    this.operation.racing = false;
    await this.finished.wait();
    this.operation.live.scope().check();
  }

  result(): Promise<T> {
    return this.operation.live.enter(() => this.finish().then(() => this.work));
  }

  async cancel(): Promise<void> {
    const scope = this.operation.live.scope();
    scope.check();
    if (!this.stop)
      throw scope.fail(
        new FinalFailure(
          `effect '${this.key}' cannot be cancelled, because its outcome would be unknown. Use a timeout`,
        ),
      );
    this.stop.set();
    await this.finish();
  }
}

/** A sleep, signal, question, child or cleanup, which the cluster settles. */
export class Remote<T> implements Pending<T> {
  constructor(
    private readonly live: LiveRun,
    readonly key: string,
    private readonly outcome: (entry: Entry) => T | Promise<T>,
    /** Set for a child that cannot start before this run has ended. */
    public deadlock?: Error,
  ) {}

  result(): Promise<T> {
    const { live, key } = this;
    return live.enter(() => {
      if (this.deadlock) throw this.deadlock;
      return new Operation(live.scope(), key).run(async (operation) => {
        const entry = live.history.settled(key) ?? (await wait(operation, { key }));
        if (entry.cancelled) throw new WaitCancelled(key, "it was cancelled");
        return this.outcome(entry);
      });
    });
  }

  async cancel(): Promise<void> {
    const { live, key } = this;
    await new Operation(live.scope(), key).run(
      () => live.history.settled(key) ?? live.write({ key, cancel: true }),
    );
    this.deadlock = undefined;
  }
}

export function checkMembers(members: unknown, needed: number): void {
  if (
    !Array.isArray(members) ||
    !members.every((each) => each instanceof Local || each instanceof Remote)
  ) {
    throw new TypeError("the members must be an array of the awaited results of start methods");
  }
  const deadlocks = members.flatMap((each) =>
    each instanceof Remote ? (each.deadlock ?? []) : [],
  );
  if (members.length - deadlocks.length < needed)
    throw deadlocks[0] ?? new FinalFailure("a race needs at least one member");
}

/** The cluster decides among its own entries and the local ones that have finished. */
export async function race(operation: Operation, members: readonly Pending[]): Promise<Pending> {
  const { live, key } = operation;
  const { history } = live;
  const local = members.filter((member) => member instanceof Local);
  for (const member of local) member.operation.racing = member.stop !== undefined;
  for (let pause = POLL_MIN; !history.settled(key); pause = Math.min(2 * pause, POLL_MAX)) {
    const running = local.filter(
      (member) =>
        !member.finished.done && history.settled(member.key)?.state !== pb.EffectState.DONE,
    );
    operation.check();
    const unready = new Set<Pending>(running);
    const keys = members.filter((member) => !unready.has(member)).map((member) => member.key);
    if (!running.length) await wait(operation, { key, join: { keys } });
    else if (keys.length) await live.write({ key, join: { keys }, poll: true });
    if (!history.settled(key))
      await live.ended.wait(pause, ...running.map((member) => member.finished));
  }
  const { winner } = history.known(key);
  const found = members.find((member) => member.key === winner);
  if (found) return found;
  throw new FinalFailure(
    `race '${key}' was won by '${winner}', which is no longer one of its members. Give the changed race a new key`,
  );
}

export async function join(operation: Operation, members: readonly Pending[]): Promise<void> {
  const { live, key } = operation;
  const keys = members.map((member) => member.key);
  if (!keys.length || live.history.settled(key)) return;
  await wait(operation, { key, join: { keys, all: true } });
  await live.history.readUnsettled(keys);
}
