import type { Invocation } from "../engine/invocation.js";
import { observe } from "../engine/operations.js";
import type { Operation } from "../engine/scope.js";
import { FinalFailure } from "../errors.js";
import { pb } from "../protocol/index.js";

/** Something that a run has started. */
export interface Pending<T = unknown> {
  /** The key in the history, including scopes. */
  readonly key: string;
  /** Waits for the result, or throws the recorded failure. */
  result(): Promise<T>;
  /** Cancels the operation unless it has an outcome. An effect cannot be cancelled. */
  cancel(): Promise<void>;
}

export class Started<T> implements Pending<T> {
  readonly key: string;

  constructor(
    private readonly live: Invocation,
    readonly operation: Operation,
    /** Set for a child that cannot start before this run has ended. */
    public deadlock?: Error,
  ) {
    this.key = operation.key;
  }

  result(): Promise<T> {
    return this.live.enter(() => {
      if (this.deadlock) throw this.deadlock;
      return observe(this.live, this.operation);
    });
  }

  async cancel(): Promise<void> {
    const { live, key, operation } = this;
    await live.enter(() => {
      if (operation.kind === pb.EntryKind.EFFECT)
        throw live.fail(
          new FinalFailure(
            `effect '${key}' cannot be cancelled, because its outcome would be unknown. Use a timeout`,
          ),
        );
      const ended = observe(live, operation, false);
      if (operation.isLocal) operation.stop();
      else if (!operation.loaded) live.scheduler.exchange.queue({ key, cancel: true });
      this.deadlock = undefined;
      return ended;
    });
  }
}

/** Returns the members' operations, of which `needed` must be able to finish. */
export function operationsOf(members: unknown, needed: number): Operation[] {
  if (!Array.isArray(members) || !members.every((each) => each instanceof Started))
    throw new TypeError("the members must be an array of the awaited results of start methods");
  const deadlocks = members.flatMap((each) => each.deadlock ?? []);
  if (members.length - deadlocks.length < needed)
    throw deadlocks[0] ?? new FinalFailure("a race needs at least one member");
  return members.map((each) => each.operation);
}
