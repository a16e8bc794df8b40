// The tree of operations that are in progress in one invocation of a handler.
import { AsyncLocalStorage } from "node:async_hooks";
import { HandlerExit } from "../errors.js";
import { Latch } from "../latch.js";
import { EMPTY, pb } from "../protocol/index.js";
import { now } from "../time.js";
import type { Context } from "../trace.js";
import { calls } from "./contention.js";
import type { Entry, History } from "./history.js";
import { holders } from "./lowered-limits.js";
import { DeliveryQueue, type Ticket } from "./order.js";
import type { Timers } from "./timers.js";

export const current = new AsyncLocalStorage<Scope | undefined>();

/** Runs the SDK's own work, whose timers and promises must not count as a handler's. */
export function outside<T>(work: () => T): T {
  return current.run(undefined, work);
}

/** A promise of a scope's code that an operation will settle. */
export interface Waiter {
  readonly operation?: Operation;
  /** The value of `Activity.turn` when the wait began. */
  readonly turn: number;
  wake(): void;
}

/** What decided a race: a sleep or a plain timer, or the end of the handler. */
export type Rival = "deadline" | "exit";

/** The handler itself, or one try of a step or effect, whose key prefixes nested keys. */
export class Scope {
  readonly prefix: string;
  /** The scope's code has returned, so stray promises must start nothing more. */
  returned = false;
  /** Its code returned a result in time. */
  succeeded = false;
  /** The first half of a surrogate pair, with which the last streamed text ended. */
  halfSaid = "";
  closed = false;
  /** The scope's code was interrupted, so what it returns is not its outcome. */
  incomplete = false;
  /** The bytes of output that its code has said. */
  said = 0;
  /** When its code, or code inside it, last stopped waiting for the cluster. */
  waitedUntil = 0;
  /** The outcome to which its code is reacting. */
  delivering?: Operation;
  timers?: Timers;
  /** Called when its code, or a step inside it, begins an effect or a child. */
  onAction?: Set<() => void>;
  /** The OpenTelemetry context in which its code starts. */
  trace?: Context;
  /** When its last `Promise.race` or `Promise.any` was decided. */
  racedAt = 0;
  /** When its code last aborted a signal because of an outcome or a race. */
  abortedAt = 0;
  // These are created on demand, because most steps need none of them.
  #running?: Set<Operation>;
  #waiters?: Set<Waiter>;
  #queue?: DeliveryQueue<Operation>;
  #controller?: AbortController;
  #abortReason?: Error;

  constructor(
    readonly invocation: { readonly history: History },
    readonly owner?: Operation,
  ) {
    this.prefix = owner ? `${owner.key}/` : "";
  }

  /** Whether its code has begun or awaited an operation. */
  get used(): boolean {
    return Boolean(this.#queue ?? this.#waiters);
  }

  /** The steps, effects and values that have no outcome yet. */
  get running(): Set<Operation> {
    return (this.#running ??= new Set());
  }

  get waiters(): Set<Waiter> {
    return (this.#waiters ??= new Set());
  }

  get queue(): DeliveryQueue<Operation> {
    return (this.#queue ??= new DeliveryQueue(this.invocation.history, this.prefix));
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    this.#abort();
    return this.#controller.signal;
  }

  /** The time for which Caxton holds up its code does not count against a try's timeout. */
  restartTimeouts(): void {
    if (!this.owner) return;
    this.waitedUntil = now();
    this.owner.scope.restartTimeouts();
  }

  noteAction(): void {
    this.onAction?.forEach((listener) => listener());
    if (this.owner?.kind === pb.EntryKind.STEP) this.owner.scope.noteAction();
  }

  exit(): HandlerExit {
    this.incomplete = true;
    return new HandlerExit(
      "Caxton is ending this call of the handler; rethrow this if you catch it",
    );
  }

  /** Whether its code, and all code inside it, waits for the cluster. */
  isIdle(writesStalled: boolean): boolean {
    if (!this.#waiters?.size) return false;
    for (const operation of this.running) if (!operation.isIdle(writesStalled)) return false;
    return true;
  }

  wakeAll(): void {
    if (this.#waiters) for (const waiter of this.#waiters) waiter.wake();
  }

  /** With a reason, also aborts the scope's signal. */
  close(reason?: Error): void {
    if (this.closed) return;
    this.closed = true;
    if (this.#queue) holders.delete(this.#queue);
    this.#running?.forEach((operation) => {
      calls.delete(operation);
      operation.stopped.set();
      operation.inner?.close(reason ?? new HandlerExit("the result is no longer needed"));
    });
    this.wakeAll();
    this.#abortReason = reason;
    this.#abort();
  }

  #abort(): void {
    if (!this.#abortReason || !this.#controller) return;
    this.incomplete = true;
    this.#controller.abort(this.#abortReason);
  }
}

/** A key that is sent inside a tool is defeated too if a model calls that tool again. */
export function noteKey(scope: Scope | undefined): void {
  for (let call = scope?.owner; call; call = call.scope.owner) call.sentKey = true;
}

export class Operation implements Ticket {
  origin = {
    turn: 0,
    scopeLength: 0,
    lagMillis: 0,
    insertedAt: 0,
    argumentsDigest: 0,
    encryptedDigest: EMPTY,
    afterThreads: false,
    site: 0,
    siteIsComplete: false,
    outerTurn: 0,
    timerMillis: 0,
    repaired: false,
    predetermined: false,
    owner: 0,
  };
  number?: number;
  ready = false;
  admitted?: Latch;
  displaces?: string;
  isPlaced?: boolean;
  isOverdue?: boolean;
  pauseMillis?: number;
  heldMillis?: number;
  /** Its tries have a timeout. */
  isTimed?: boolean;
  /** The try that is running. */
  inner?: Scope;
  /** What it waits for between tries, if that may suspend the run. */
  waitingFor?: Latch;
  /** The write of the last wait or child that a start method began before it. */
  after?: Latch;
  /** A step that entered `run.any`. The run can end or suspend without its result. */
  racing = false;
  /** An effect that a person settles if its outcome is unknown. */
  held = false;
  /** Its code has handed out an idempotency key, or has started a child. */
  sentKey = false;
  /** The undecided races in which it takes part. */
  contests = 0;
  /** The name of the signal that it waits for, and its precedence among waits for that name. */
  signal?: { name: string; timed: boolean; turn: number };
  /** A wait for a signal that lost a race, so that nothing would read its outcome. */
  abandoned = false;
  /** For a call that entered `Promise.race` or `Promise.any`: whether nothing would read it. */
  interest?: { readonly lost: boolean; readonly lostTo?: Rival };
  /** It began in an async context that does not belong to its run. */
  lostContext = false;
  delivered = false;
  /** Decodes an outcome that the cluster produces. */
  read?: (entry: Entry) => unknown;
  /** The entry that is being decoded, or has been. */
  loaded?: Entry;
  value: unknown;
  failure?: Error;
  readonly waiters: Waiter[] = [];
  readonly stopped = new Latch();
  /** Set when it has an outcome, or will not get one in this invocation. */
  readonly ended = new Latch();

  constructor(
    readonly scope: Scope,
    readonly key: string,
    readonly kind: pb.EntryKind,
  ) {}

  /** Whether it is an effect, a step or a value, whose outcome the worker produces. */
  get isLocal(): boolean {
    return this.kind <= pb.EntryKind.VALUE;
  }

  get isAwaited(): boolean {
    return this.waiters.length + this.contests > 0;
  }

  /** An effect that may have acted continues until its outcome is known. */
  stop(): void {
    const state = this.scope.invocation.history.entries.get(this.key)?.state;
    if (this.kind === pb.EntryKind.EFFECT && state && state !== pb.EffectState.FAILED) return;
    this.racing = false;
    this.stopped.set();
    if (!this.inner) return;
    this.inner.returned = true;
    for (const nested of this.inner.running) nested.stop();
  }

  isIdle(writesStalled: boolean): boolean {
    if (this.racing && !this.contests) return true;
    if (this.inner) return this.inner.isIdle(writesStalled);
    if (this.after && !this.after.done) return writesStalled;
    return this.waitingFor?.done === false && !this.stopped.done;
  }
}
