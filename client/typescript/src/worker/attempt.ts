import {
  FinalFailure,
  InvalidArgument,
  LeaseLost,
  QuotaExceeded,
  RetryAfter,
  TaskFinished,
} from "../errors.js";
import { asError, describe, warn } from "../failures.js";
import { Latch } from "../latch.js";
import type { pb } from "../protocol/index.js";
import { LiveRun, Suspended } from "../run/live.js";
import { Run } from "../run/run.js";
import type { AgentLease } from "./lease.js";

/** Returns the stored form of the result. */
export type QueueHandler = (run: Run) => Promise<Buffer>;

/** One grant of a task, from the start of its handler to the report of its outcome. */
export class Attempt {
  readonly held: pb.HeldGrant;
  /** Set when the handler has ended, even if it was stopped earlier. */
  readonly unwound = new Latch();
  readonly #over = new Latch<Buffer | Error | undefined>();
  readonly #live: LiveRun;

  constructor(
    private readonly lease: AgentLease,
    private readonly grant: pb.Grant,
    private readonly redelivered: boolean,
  ) {
    this.held = { taskId: grant.taskId, fence: grant.fence };
    this.#live = new LiveRun(lease, grant);
  }

  async run(handler: QueueHandler, onHandled: () => void): Promise<void> {
    try {
      // A redelivered grant may have ended while it was on its way.
      if (this.redelivered) await this.lease.retry(() => this.lease.extensions.add(this.held));
      void this.#live
        .around(() => handler(new Run(this.#live)))
        .then((outcome) => {
          this.#over.set(outcome);
          this.unwound.set();
        });
      await this.#over.wait();
    } finally {
      onHandled();
    }
    const outcome = this.#over.value;
    if (outcome) await (outcome instanceof Error ? this.#fail(outcome) : this.#complete(outcome));
  }

  /** Gives up the grant. A handler that ignores this can record nothing more. */
  stop(why: string): void {
    if (this.#over.done) return;
    this.#over.set(undefined);
    this.#live.stop(why);
  }

  async #complete(result: Buffer): Promise<void> {
    const completion = { result, ...this.held };
    const { commit, lease } = this.#live;
    try {
      if (commit) await lease.call("Commit", { ...commit, completions: [completion] });
      else await lease.retry(() => lease.completions.add(completion));
    } catch (error) {
      if (error instanceof LeaseLost || error instanceof TaskFinished) return;
      await this.#fail(
        error instanceof InvalidArgument
          ? new FinalFailure(`the result was rejected: ${error.message}`)
          : asError(error),
      );
    }
  }

  async #fail(error: Error): Promise<void> {
    const { lease, held } = this;
    if (error instanceof QuotaExceeded) error = error.asRetry();
    const retry = error instanceof RetryAfter ? error : undefined;
    const delayMillis = retry && Math.max(1, retry.delay);
    const lost = error instanceof LeaseLost && error === this.#live.ended.value;
    if (lost || retry?.charged === false || error instanceof Suspended) {
      // The cluster never takes a release with a delay for a suspension.
      await lease.retry(() => lease.releases.add({ ...held, delayMillis: lost ? 1 : delayMillis }));
      return;
    }
    const failure = {
      ...held,
      delayMillis,
      message: describe(error),
      final: (error as unknown) instanceof FinalFailure,
    };
    await lease.retry(() => lease.failures.add(failure));
    warn(`an attempt of ${this.grant.queue} (run ${held.taskId}) failed:`, error);
  }
}
