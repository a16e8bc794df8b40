import type { ChargeMessage } from "../charge.js";
import { FinalFailure, HandlerExit, LeaseLost } from "../errors.js";
import { asError, warn } from "../failures.js";
import { handled, Latch } from "../latch.js";
import { type Init, pb } from "../protocol/index.js";
import { now } from "../time.js";
import { ArgumentGuard } from "./arguments.js";
import { noteCallSite } from "./call-sites.js";
import { DivergenceGuard } from "./divergence.js";
import type { EffectCall } from "./effect-call.js";
import { History } from "./history.js";
import { type Agent, type Item, Journal } from "./journal.js";
import { escape, KEY_CHARACTERS_MAX, kindName } from "./keys.js";
import { StrayOperation } from "./lost-context.js";
import { OutputWriter } from "./output.js";
import { Scheduler } from "./scheduler.js";
import { current, Operation, outside, Scope } from "./scope.js";
import { inCallersTrace } from "./spans.js";
import { endedOrAbandoned, hasLost } from "./stuck-steps.js";
import type { Host } from "./suspension.js";
import { afterTools } from "./unwinding.js";

// As many as a run has entries, because each branch behind a limiter must get to release it.
const LATE_CALLS_MAX = 10_000;

/** Lets `TestServer.check` watch and interrupt an invocation. */
export interface Probe {
  began(operation: Operation, item?: Item): void;
  effect(key: string, body: (call: EffectCall) => unknown, call: EffectCall): unknown;
  returned(outcome: Buffer | Error): void;
}

/** The fleets that are being checked. */
export const probes = new Map<string, (live: Invocation) => Probe>();

export function currentInvocation(): Invocation | undefined {
  return current.getStore()?.invocation as Invocation | undefined;
}

/** One call of a handler, which can outlast several grants of its task. */
export class Invocation {
  readonly history: History;
  readonly journal: Journal;
  readonly scheduler: Scheduler;
  readonly root: Scope = new Scope(this);
  readonly divergence: DivergenceGuard = new DivergenceGuard(this);
  readonly ended: Latch<Error>;
  /** Set when the handler has ended, even if it was stopped earlier. */
  readonly unwound = new Latch();
  readonly output = new OutputWriter((part) =>
    outside(() => this.holding(() => this.journal.send({ part }, true))).catch((error: unknown) =>
      this.scheduler.fail(asError(error)),
    ),
  );
  readonly probe?: Probe;
  /** The user's function. */
  handler?: object;
  outcome?: Buffer | Error;
  /** The fields of a Commit that completes the task. */
  commit?: Init<pb.CommitRequest>;
  /** The handler has called `continueAsNew`, and must return its result. */
  asksToContinue = false;
  /** Present if the outcome is the next input. */
  continuation?: pb.Continuation;
  /** The last observed outcome when the handler first read each operation's failure. */
  failuresRead?: Map<string, number>;
  /** For each failed tool, the model call that has yet to respond, or "" if none has begun. */
  unread?: Map<string, string>;
  /** The last of the effects that wait for a budget, by their charges. */
  budgetLines?: Map<string, Latch>;
  /** What the handler has reported of its task's charges. */
  spent?: ChargeMessage[];
  /** The handler's rejected promises that it has not awaited yet. */
  unhandled?: Map<unknown, unknown>;
  /** Called when the handler advances although it has been unwound. */
  onLate?: () => void;
  /** Surrounds the synchronous part of each step and effect. */
  guard?: (key: string, body: () => unknown) => unknown;
  longestCallMillis = 0;
  /** The handler has not yet waited for anything but microtasks. */
  isStarting = true;
  #lateCalls = 0;
  #arguments?: ArgumentGuard;

  constructor(
    readonly agent: Agent,
    readonly grant: pb.Grant,
    private readonly host: Host,
  ) {
    this.history = new History(grant.runId, grant.queue);
    this.journal = new Journal(agent, grant, this.history);
    this.scheduler = new Scheduler(this.root, this.journal, this.history, host);
    this.ended = this.scheduler.ended;
    this.probe = probes.get(agent.transport.settings.fleet)?.(this);
  }

  /** Calls the handler. The scheduler closes when the run has a grant and its writes are durable. */
  async run(handler: () => Promise<Buffer>): Promise<void> {
    const { root, scheduler, journal, output } = this;
    try {
      // The lease thread, which can also receive a grant, has no codec.
      this.grant.payload = journal.envelopes.open(this.grant.payload);
      if (this.history.runId) await this.#load();
      this.check(root);
      queueMicrotask(() => process.nextTick(() => (this.isStarting = false)));
      this.outcome = await inCallersTrace(this, () => current.run(root, handler));
      if (!this.ended.done) output.end(root);
    } catch (error) {
      this.outcome =
        error instanceof StrayOperation ? new FinalFailure(error.message) : asError(error);
    }
    this.unwound.set();
    if (!(this.outcome instanceof HandlerExit)) this.#stir();
    const finishing = this.finish(root, !(this.outcome instanceof Buffer));
    if (finishing) await finishing;
    scheduler.holds++;
    if (!journal.held.done) await this.holding(() => journal.held.wait());
    if (output.written) await output.written.wait();
    // Node.js reports that a rejection has been handled only after the current microtasks.
    if (this.unhandled?.size) await new Promise((resolve) => setImmediate(resolve));
    if (!this.ended.done) {
      for (const reason of this.unhandled?.values() ?? [])
        warn(`run ${this.grant.taskId} did not await a promise that was rejected:`, reason);
      this.probe?.returned(this.outcome);
    }
    scheduler.close();
  }

  async #load(): Promise<void> {
    const [summary, entries] = await this.journal.readAll();
    for (const entry of entries) this.journal.envelopes.requireEntry(entry);
    this.history.load(entries, summary.outcomes);
    this.scheduler.timers.load();
    if (summary.parts && !this.journal.olderCluster)
      this.output.load(await this.journal.readParts(summary.parts));
  }

  /** Branches that never competed with another were meant to run, although nothing awaits them. */
  async runForgottenBranches(): Promise<void> {
    const { root, scheduler } = this;
    const waiters = [...root.waiters].filter(({ operation }) => !operation?.abandoned);
    if (!waiters.length || waiters.some(({ turn }) => turn !== scheduler.activity.turn)) return;
    const earlier = new Set(this.unhandled?.keys());
    await this.until(root, (scheduler.drained = new Latch()));
    for (const [promise, reason] of this.unhandled ?? []) if (!earlier.has(promise)) throw reason;
    for (const { operation } of root.waiters)
      if (operation && !operation.abandoned) this.#warnDropped(`wait for '${operation.key}'`);
  }

  /** Waits for running steps and effects, because a replay might not reach them. */
  finish(scope: Scope, hasFailed = false): Promise<void> | undefined {
    const { written } = this.scheduler.exchange;
    scope.returned = true;
    if (scope.timers) scope.timers.isRinging = false;
    if (!scope.used || !(scope.waiters.size || scope.running.size || written?.done === false))
      return undefined;
    for (const waiter of scope.waiters) if (waiter.operation?.isLocal === false) waiter.wake();
    this.scheduler.advance(scope);
    for (const operation of scope.running) if (operation.racing) operation.stop();
    const needed = [...scope.running].map((each) => {
      if (each.kind !== pb.EntryKind.STEP) return each.ended;
      if (hasFailed) return endedOrAbandoned(each, this.grant.taskId, this.host);
      // No replay follows a handler's result, so nothing needs the steps that lost its races.
      return hasLost(each) ? undefined : each.ended;
    });
    return this.until(scope, ...needed, written);
  }

  /** Lets the run suspend while the scope's code waits for these. */
  async until(scope: Scope, ...latches: (Latch | undefined)[]): Promise<void> {
    for (const latch of latches) {
      while (latch && !latch.done && !scope.closed) {
        const woken = new Latch();
        const waiter = { turn: -1, wake: () => woken.set() };
        scope.waiters.add(waiter);
        this.scheduler.advance();
        await latch.wait(Infinity, woken);
        scope.waiters.delete(waiter);
      }
    }
  }

  /** Prevents a suspension or ends one. */
  async holding<T>(work: () => Promise<T>): Promise<T> {
    this.scheduler.holds++;
    if (!this.journal.held.done) this.scheduler.advance();
    try {
      return await work();
    } finally {
      this.scheduler.holds--;
      this.scheduler.advance();
    }
  }

  /** Wraps every durable call that user code makes. */
  enter<T>(call: () => Promise<T>): Promise<T> {
    this.#stir();
    try {
      return call();
    } catch (error) {
      // A loop that catches everything and tries again would otherwise block the process forever.
      if (error instanceof HandlerExit && ++this.#lateCalls > LATE_CALLS_MAX)
        return new Promise(() => undefined);
      if (error instanceof HandlerExit && !this.scope().returned)
        return handled(new Promise((_, reject) => afterTools(this.scope(), () => reject(error))));
      return handled(Promise.reject(asError(error)));
    }
  }

  #stir(): void {
    this.scheduler.stirred = true;
    this.onLate?.();
  }

  say(text: string): void {
    const scope = this.#speaker();
    this.#stir();
    // Late text is dropped, because an error in a stream's listener would end the process.
    if (scope.returned) return;
    if (scope.closed || (!scope.owner && this.ended.done)) scope.incomplete = true;
    else {
      const joined = scope.halfSaid ? scope.halfSaid + text : text;
      scope.halfSaid = /[\ud800-\udbff]$/.exec(joined)?.[0] ?? "";
      this.output.say(scope, scope.halfSaid ? joined.slice(0, -1) : joined);
    }
  }

  /** A listener of a shared connection has the context in which that connection was opened. */
  #speaker(): Scope {
    const scope = this.scope();
    if (scope === current.getStore() && !scope.succeeded) return scope;
    if (!scope.owner && scope.queue.reacting) return scope;
    return [...this.root.running].findLast(({ inner }) => inner)?.inner ?? scope;
  }

  /** Starts no call if the end of the grace period would cut it off. */
  checkTimeFor({ scope }: Operation, millis = 1.5 * this.longestCallMillis): void {
    if (!scope.owner && this.host.stopsAt < now() + millis)
      throw this.fail(new LeaseLost("the worker is stopping", "LEASE_LOST"), scope);
  }

  stop(why: string): void {
    this.scheduler.close(new LeaseLost(why, "LEASE_LOST"), new HandlerExit(why));
  }

  scope(): Scope {
    const scope = current.getStore();
    return scope?.invocation === this ? scope : this.root;
  }

  /** After a pause of the process, the handler may wake before the lease thread does. */
  checkLease(): void {
    if (this.agent.expired) this.stop("the worker's lease has ended");
  }

  check(scope: Scope): void {
    this.checkLease();
    if (scope.closed || (this.ended.done && (scope.incomplete || !scope.owner))) throw scope.exit();
  }

  /** Ends the attempt, whatever the handler does with the returned error. */
  fail(error: Error, scope = this.scope()): HandlerExit {
    if (!scope.closed) {
      this.scheduler.fail(error);
      scope.wakeAll();
    }
    return scope.exit();
  }

  get arguments(): ArgumentGuard {
    return (this.#arguments ??= new ArgumentGuard(this.history));
  }

  begin(prefix: string, given: string, kind: pb.EntryKind, item?: Item): Operation {
    const scope = this.scope();
    const key = scope.prefix + escape(prefix + given);
    if (scope.returned) {
      if (!this.ended.done && (kind === pb.EntryKind.EFFECT || kind === pb.EntryKind.CHILD))
        this.#warnDropped(`start '${key}'`);
      if (scope.owner) throw new StrayOperation(key);
      throw new HandlerExit("the handler or step that started this operation has returned");
    }
    this.check(scope);
    const recorded = this.history.entries.get(key)?.kind ?? kind;
    let problem;
    if (typeof given !== "string" || !key || key.length > KEY_CHARACTERS_MAX)
      problem = `must be a string of 1 to ${KEY_CHARACTERS_MAX} characters`;
    else if (scope.queue.begun.has(key))
      problem = "is used twice in one run. In a loop, use run.scope(i) or add a number";
    else if (recorded !== kind)
      problem = `was recorded as ${kindName(recorded)}, but the handler now uses it as ${kindName(kind)}. Give the newer operation another key`;
    if (problem) throw this.fail(new FinalFailure(`key '${key}' ${problem}`));
    this.divergence.restoreEnds(scope, key);
    if (scope.queue.overtaken?.has(key)) this.divergence.arrivedLate(scope, key);
    const timers = this.scheduler.timersOf(scope);
    timers.before("begun", key);
    const operation = new Operation(scope, key, kind);
    if (item?.child?.task && !scope.owner)
      problem = this.arguments.check(operation, item.child.task);
    if (item?.question) problem = this.arguments.checkQuestion(operation, item.question.permits);
    if (problem) throw this.fail(new FinalFailure(problem));
    operation.lostContext = scope !== current.getStore();
    operation.origin.timerMillis = timers.shortestPending();
    this.scheduler.operations.set(key, operation);
    this.history.reached.add(key);
    scope.queue.add(operation);
    this.divergence.checkWinner(operation);
    this.divergence.checkEnds(operation);
    if (kind === pb.EntryKind.CHILD) this.divergence.checkCall(operation);
    const outer = scope.owner?.origin;
    if (outer) operation.origin.outerTurn = outer.outerTurn || outer.turn;
    if (kind === pb.EntryKind.EFFECT || kind === pb.EntryKind.CHILD) {
      noteCallSite(operation);
      scope.noteAction();
    } else if (this.history.hasActedIn(key)) scope.noteAction();
    this.scheduler.advance(scope);
    this.probe?.began(operation, item);
    return operation;
  }

  #warnDropped(action: string): void {
    warn(
      `run ${this.grant.taskId} did not ${action}, because the handler or step around it had already returned or failed. ` +
        "If it returned, await every promise whose work must be done",
    );
  }
}
