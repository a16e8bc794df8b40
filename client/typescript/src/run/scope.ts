// The tree of operations that are in progress in one invocation of a handler.
import { AsyncLocalStorage } from "node:async_hooks";
import { FinalFailure, HandlerExit, InvalidArgument, OperationFailed } from "../errors.js";
import { asError } from "../failures.js";
import { Latch } from "../latch.js";
import { EMPTY } from "../protocol/index.js";
import type { LiveRun } from "./live.js";

export const current = new AsyncLocalStorage<Scope>();

/** The handler itself, or one try of a step or effect, whose key prefixes nested keys. */
export class Scope {
  readonly keys = new Set<string>();
  readonly operations = new Set<Operation>();
  /** The scope's code has returned, so stray promises must start nothing more. */
  returned = false;
  closed = false;
  /** The attempt ended inside this scope, so what its code returns is not its outcome. */
  incomplete = false;
  said = 0;
  readonly #outputStart: number;
  #controller?: AbortController;

  constructor(
    readonly live: LiveRun,
    readonly owner?: Operation,
  ) {
    this.#outputStart = live.output.length;
  }

  /** Created on demand, because a signal costs more than the rest of a step. */
  get signal(): AbortSignal {
    return (this.#controller ??= new AbortController()).signal;
  }

  check(): void {
    if (this.closed || this.live.hasEnded()) throw this.exit();
  }

  exit(): HandlerExit {
    this.incomplete = true;
    return new HandlerExit(
      "Caxton is ending this call of the handler; rethrow this if you catch it",
    );
  }

  /** Ends the attempt, whatever the handler does with the returned error. */
  fail(error: Error): HandlerExit {
    if (!this.closed) this.live.ended.set(error);
    return this.exit();
  }

  say(text: string): void {
    const data = Buffer.from(text);
    this.live.output.write(data);
    this.#count(data.length);
  }

  /** Removes what this try said, unless other output is mixed with it. */
  takeBackOutput(): void {
    if (!this.said || this.live.output.length !== this.#outputStart + this.said) return;
    this.live.output.write(EMPTY, this.#outputStart);
    this.#count(-this.said);
  }

  #count(bytes: number): void {
    this.said += bytes;
    if (this.owner) this.owner.scope.#count(bytes);
  }

  /** Returns the parked operations, and null for each one that prevents a suspension. */
  waits(): (Operation | null)[] {
    return [...this.operations].flatMap((operation) => {
      if (operation.parked) return [operation];
      if (operation.racing) return [];
      const nested = operation.inner?.waits();
      return nested?.length ? nested : [null];
    });
  }

  /** Waits for running steps and effects, because a replay might not reach them. */
  finish(): Promise<unknown> | undefined {
    this.returned = true;
    if (!this.operations.size) return undefined;
    const running = [...this.operations].filter(({ racing, parked }) => !racing && !parked);
    return Promise.all(running.map(({ ended }) => ended.wait()));
  }

  /** With a reason, also aborts the scope's signal. */
  close(reason?: Error): void {
    if (this.closed) return;
    this.closed = true;
    for (const operation of this.operations) {
      operation.inner?.close(reason ?? new HandlerExit("the result is no longer needed"));
      operation.ended.set();
    }
    if (reason) (this.#controller ??= new AbortController()).abort(reason);
  }
}

export class Operation {
  readonly live: LiveRun;
  readonly ended = new Latch();
  inner?: Scope;
  /** The operation only waits for the cluster. */
  parked = false;
  /** A step that entered a race. The run can end or suspend without its result. */
  racing = false;

  constructor(
    readonly scope: Scope,
    readonly key: string,
  ) {
    this.live = scope.live;
    this.check();
    this.live.concurrent ||= scope.operations.size > 0;
    scope.operations.add(this);
  }

  check(): void {
    if (this.scope.returned)
      throw new HandlerExit("the handler or step that started this operation has returned");
    this.scope.check();
  }

  /**
   * Lets a handler continue only from a recorded outcome. After any other error, the handler could
   * take a path that a replay would not take.
   */
  async run<T>(work: (operation: Operation) => T | Promise<T>): Promise<T> {
    try {
      return await work(this);
    } catch (error) {
      if (error instanceof OperationFailed || error instanceof HandlerExit) throw error;
      throw this.scope.fail(
        error instanceof InvalidArgument
          ? new FinalFailure(`'${this.key}' was rejected: ${error.message}`)
          : asError(error),
      );
    } finally {
      this.live.progress++;
      this.scope.operations.delete(this);
      this.ended.set();
    }
  }
}
