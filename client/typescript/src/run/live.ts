import { randomInt } from "node:crypto";
import { FinalFailure, HandlerExit, LeaseLost } from "../errors.js";
import { asError, warn } from "../failures.js";
import { handled, Latch } from "../latch.js";
import { enumName, type Init, pb } from "../protocol/index.js";
import type { AgentLease } from "../worker/lease.js";
import { type Entry, History } from "./history.js";
import { OutputWriter } from "./output.js";
import { current, Operation, Scope } from "./scope.js";

const KEY = /^[\w.:/-]{1,100}$/;
const LATE_CALLS_MAX = 1000;

export type Item = Init<pb.RunItem> & { key: string };

/** The run waits, so its task must be released. */
export class Suspended extends Error {}

export function newToken(): number {
  return randomInt(1, 2 ** 48);
}

/** The state of one invocation of a handler. */
export class LiveRun {
  readonly history: History;
  readonly output: OutputWriter = new OutputWriter((part) => this.send({ part }));
  readonly root: Scope = new Scope(this);
  /** Holds the error that ends the attempt. */
  readonly ended = new Latch<Error>();
  /** The fields of a Commit that completes the task. */
  commit?: Init<pb.CommitRequest>;
  /** Whether operations have overlapped, so that a wait cannot suspend the run by itself. */
  concurrent = false;
  nextPoll = 0;
  /** Counts finished operations, each of which may have let the handler continue. */
  progress = 0;
  readonly #token = newToken();
  #lateCalls = 0;
  #abandon?: (error: Error) => void;

  constructor(
    readonly lease: AgentLease,
    readonly grant: pb.Grant,
  ) {
    this.history = new History(lease, grant.runId);
  }

  /** Calls the handler. If the attempt has ended, returns the reason instead of its outcome. */
  async around(handler: () => Promise<Buffer>): Promise<Buffer | Error> {
    let outcome;
    try {
      if (this.history.runId) await this.history.read();
      this.root.check();
      outcome = await new Promise<Buffer | Error>((resolve) => {
        this.#abandon = resolve;
        current.run(this.root, handler).then(resolve, (error: unknown) => {
          resolve(asError(error));
        });
      });
      await this.root.finish();
      if (this.output.sending && !this.root.closed) await this.output.sending;
    } catch (error) {
      outcome = asError(error);
    }
    this.root.close();
    return this.ended.value ?? outcome;
  }

  /** Wraps every durable call that user code makes. */
  enter<T>(call: () => Promise<T>): Promise<T> {
    // A loop that catches everything and tries again would otherwise block the process forever.
    if ((this.ended.done || this.scope().closed) && ++this.#lateCalls > LATE_CALLS_MAX) {
      if (this.ended.value && !this.root.closed) {
        warn(`the handler of ${this.grant.queue} keeps catching HandlerExit; it must rethrow it`);
        this.root.close(this.root.exit());
        this.#abandon?.(this.ended.value);
      }
      return new Promise(() => undefined);
    }
    try {
      return handled(call());
    } catch (error) {
      return handled(Promise.reject(asError(error)));
    }
  }

  stop(why: string): void {
    this.ended.set(new LeaseLost(why, "LEASE_LOST"));
    this.root.close(new HandlerExit(why));
  }

  hasEnded(): boolean {
    // After a pause of the process, the handler may wake before the lease thread does.
    if (this.lease.expired)
      this.ended.set(new LeaseLost("the worker's lease has ended", "LEASE_LOST"));
    return this.ended.done;
  }

  scope(): Scope {
    const scope = current.getStore();
    return scope?.live === this ? scope : this.root;
  }

  begin(prefix: string, given: string, kind: pb.EntryKind): Operation {
    const scope = this.scope();
    const key = (scope.owner ? `${scope.owner.key}/` : "") + prefix + given;
    const recorded = this.history.entries.get(key)?.kind ?? kind;
    let problem;
    if (typeof given !== "string" || !KEY.test(key)) {
      problem = "must be a string of 1 to 100 characters of [A-Za-z0-9._:/-]";
    } else if (scope.keys.has(key)) {
      problem = "is used twice in one run. In a loop, use run.scope(i) or add a number";
    } else if (recorded !== kind) {
      const name = (value: pb.EntryKind) => enumName(pb.EntryKind, value).toLowerCase();
      problem = `was recorded as ${name(recorded)}, but the handler now uses it as ${name(kind)}. Give the changed operation a new key`;
    }
    if (problem) throw scope.fail(new FinalFailure(`key '${key}' ${problem}`));
    scope.keys.add(key);
    this.history.reached.add(key);
    return new Operation(scope, key);
  }

  async send(item: Init<pb.RunItem>): Promise<pb.RunResult> {
    item.taskId = this.grant.taskId;
    item.fence = this.grant.fence;
    item.token ??= this.#token;
    const result = await this.lease.retry(() => this.lease.runItems.add(item));
    if (result.runId) this.history.runId = result.runId;
    return result;
  }

  /** Returns the entry as the cluster has it after the item. */
  async write(item: Item): Promise<Entry> {
    return this.history.accept(item.key, (await this.send(item)).effect);
  }
}
