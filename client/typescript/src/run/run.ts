import { createHash, randomUUID } from "node:crypto";
import { types } from "node:util";
import { encode } from "../codec.js";
import { type Charge, chargeMessage } from "../charge.js";
import type { Client } from "../client.js";
import type { EffectCall, StepCall } from "../engine/effect-call.js";
import { Effect, type EffectOptions } from "../engine/effects.js";
import type { Entry } from "../engine/history.js";
import type { Invocation } from "../engine/invocation.js";
import { escape } from "../engine/keys.js";
import { isPassed } from "../engine/markers.js";
import { type Item, newToken } from "../engine/journal.js";
import { observe, startLocal, startRemote } from "../engine/operations.js";
import { noteKey, type Operation } from "../engine/scope.js";
import { Step, value } from "../engine/steps.js";
import type { StepOptions } from "../engine/tries.js";
import { join, race } from "../engine/waits.js";
import { FinalFailure, WaitCancelled } from "../errors.js";
import type { DurableFunction } from "../function.js";
import { handled } from "../latch.js";
import { checkInteger, checkOptions } from "../options.js";
import { pb } from "../protocol/index.js";
import { type Duration, millis } from "../time.js";
import { mustBeAwaited } from "./awaited.js";
import { Continuation } from "./continuation.js";
import { operationsOf, type Pending, Started } from "./pending.js";
import * as plans from "./plans.js";
import { type Answer, type QuestionOptions, sameTerms } from "./questions.js";

/** An input that can be omitted if the function takes none. */
type Input<In, Rest extends unknown[] = []> = undefined extends In
  ? [input?: In, ...Rest]
  : [input: In, ...Rest];

/** @internal Lets a framework adapter find the run whose handler calls it. */
export const runs = new WeakMap<Invocation, Run>();

/**
 * The durable operations of one run. Each records its outcome under a key that is used once.
 *
 * After a long wait or a crash the handler starts again from the top, and observes the recorded
 * outcomes in their original order. Code outside steps and effects must do no I/O.
 */
export class Run {
  /** @internal */
  readonly live: Invocation;
  /** @internal */
  readonly grant: pb.Grant;
  readonly #client: Client;
  readonly #prefix: string;

  /** @internal */
  constructor(live: Invocation, client: Client, prefix = "") {
    this.#client = client;
    this.live = live;
    this.grant = live.grant;
    this.#prefix = prefix;
    if (!prefix) runs.set(live, this);
  }

  /** The id of the run's task. It stays the same when the run is resumed or continues. */
  get id(): string {
    return this.grant.taskId;
  }

  /** The number of the current attempt, from 1. It is not recorded. */
  get attempt(): number {
    return this.grant.attempt;
  }

  /** A token that increases with each wait and retry, so other systems can reject stale writes. */
  get fence(): number {
    return this.grant.fence;
  }

  get queue(): string {
    return this.grant.queue;
  }

  get orderingKey(): string {
    return this.grant.orderingKey;
  }

  /** The run's tenant, which its children inherit. Empty if it has none. */
  get fairnessKey(): string {
    return this.grant.fairnessKey;
  }

  get labels(): Record<string, string> {
    return Object.fromEntries(this.grant.labels.map(({ key, value }) => [key, value]));
  }

  get client(): Client {
    return this.#client;
  }

  /** Aborts when the calling code's result is no longer wanted, as after a cancellation. */
  get abortSignal(): AbortSignal {
    return this.live.scope().signal;
  }

  /** Returns a view whose keys begin with `name/`, for a loop iteration or a helper. */
  scope(name: string | number): Run {
    return new Run(this.live, this.#client, `${this.#prefix}${name}/`);
  }

  /** Appends to the text that `Handle.follow` streams. A replay does not repeat it. */
  say(text: string): void {
    this.live.say(text);
  }

  /**
   * Calls a function that is safe to repeat, and records its result as JSON. Throws `StepFailed`
   * when the tries are used up.
   */
  step<T>(
    key: string,
    body: (call: StepCall) => T | PromiseLike<T>,
    options: StepOptions<T> = {},
  ): Promise<T> {
    return this.live.enter(() =>
      observe(this.live, this.#step(key, new Step(body, options, false))),
    );
  }

  startStep<T>(
    key: string,
    body: (call: StepCall) => T | PromiseLike<T>,
    options: StepOptions<T> = {},
  ): Promise<Pending<T>> {
    return this.live.enter(() => this.#started(this.#step(key, new Step(body, options, true))));
  }

  /**
   * Changes another system, recording the intent first. A call with an unknown outcome is repeated
   * with the same idempotency key, unless `lookUp` or `holdFor` resolves it. Throws `EffectFailed`
   * when the tries are used up.
   */
  effect<T>(
    key: string,
    body: (call: EffectCall) => T | PromiseLike<T>,
    options: EffectOptions<T> = {},
  ): Promise<T> {
    return this.live.enter(() => observe(this.live, this.#effect(key, body, options)));
  }

  /** Starts an effect. The run does not end or suspend before it finishes. */
  startEffect<T>(
    key: string,
    body: (call: EffectCall) => T | PromiseLike<T>,
    options: EffectOptions<T> = {},
  ): Promise<Pending<T>> {
    return this.live.enter(() => this.#started(this.#effect(key, body, options)));
  }

  /** Suspends the run for at least this long by the cluster's clock. */
  sleep(key: string, duration: Duration): Promise<void> {
    return this.#await(key, () => timerFor(duration));
  }

  sleepUntil(key: string, end: Date | { readonly epochMilliseconds: number }): Promise<void> {
    const time = types.isDate(end) ? end.getTime() : end?.epochMilliseconds;
    return this.#await(key, () =>
      plans.timer({
        untilWallMillis: checkInteger("the end time", time, 0, Number.MAX_SAFE_INTEGER),
      }),
    );
  }

  startSleep(key: string, duration: Duration): Promise<Pending<void>> {
    return this.#start(key, () => timerFor(duration));
  }

  /** Returns the oldest unconsumed signal's payload. Throws `SignalTimeout` or `InvalidSignal`. */
  signal<T = unknown>(key: string, options: plans.SignalOptions<T> = {}): Promise<T> {
    return this.#await(key, () => plans.signal(this.live, key, options));
  }

  /** Prepares to receive a signal. If this loses a race, it consumes no signal. */
  startSignal<T = unknown>(key: string, options: plans.SignalOptions<T> = {}): Promise<Pending<T>> {
    return this.#start(key, () => plans.signal(this.live, key, options));
  }

  /** Waits for a person's answer. */
  ask(key: string, text: string, options: QuestionOptions = {}): Promise<Answer> {
    return this.#await(key, () => plans.question(text, options));
  }

  /** Waits for "yes" or "no". After a timeout, the default answer is "no". */
  approve(
    key: string,
    text: string,
    options: Omit<QuestionOptions, "choices"> = {},
  ): Promise<boolean> {
    const scope = this.live.scope();
    // A promise is truthy, so a forgotten `await` would approve everything.
    return mustBeAwaited(
      this.#await(key, () => plans.approval(text, options)),
      () => {
        const advice =
          'Write "await run.approve(...)", or use startQuestion to do other work first';
        const exit = this.live.fail(
          new FinalFailure(`approval '${key}' was not awaited. ${advice}`),
          scope,
        );
        for (const operation of scope.running) {
          operation.stopped.set();
          operation.inner?.close(exit);
        }
      },
    );
  }

  startQuestion(
    key: string,
    text: string,
    options: QuestionOptions = {},
  ): Promise<Pending<Answer>> {
    return this.#start(key, () => plans.question(text, options));
  }

  /** Starts a child run and waits for its result. Throws `ChildFailed` if it fails. */
  call<In, T>(key: string, target: DurableFunction<In, T>, ...input: Input<In>): Promise<T>;
  call<In, T>(key: string, target: DurableFunction<In, T>, input: In): Promise<T>;
  call<T>(key: string, target: DurableFunction<unknown, T>, input?: unknown): Promise<T> {
    return this.#await(key, () => plans.child(this.live, target, input, { wait: true }));
  }

  /** Starts a child run. Unless it is detached, it is cancelled with this run. */
  start<In, T>(
    key: string,
    target: DurableFunction<In, T>,
    ...input: Input<In, [options?: { detached?: boolean }]>
  ): Promise<Pending<T>>;
  start<T>(
    key: string,
    target: DurableFunction<unknown, T>,
    input?: unknown,
    options = {},
  ): Promise<Pending<T>> {
    checkOptions(options, ["detached"]);
    return this.#start(key, () => plans.child(this.live, target, input, options));
  }

  /** Registers a run that starts if this one is cancelled. Its `cancel()` withdraws it. */
  onCancel<In>(
    key: string,
    target: DurableFunction<In, unknown>,
    ...[input]: Input<In>
  ): Promise<Pending<void>> {
    return this.#start(key, () => plans.cleanup(this.live, target, input as In));
  }

  /** Records and returns the member that finished first, even if it failed. */
  any<Member extends Pending>(key: string, members: readonly Member[]): Promise<Member> {
    return this.live.enter(() => {
      const operations = operationsOf(members, 1);
      const operation = this.#begin(key, pb.EntryKind.ANY);
      const candidates = [...members];
      operation.read = ({ winner }) => {
        const found = candidates.find((member) => member.key === winner);
        if (found) return found;
        throw new FinalFailure(
          `race '${operation.key}' was won by '${winner}', which is no longer one of its members. Give the changed race a new key`,
        );
      };
      race(this.live, operation, operations);
      return observe(this.live, operation);
    });
  }

  /** Waits for every member. Returns their results, or throws the first one's failure. */
  all<T extends unknown[]>(
    key: string,
    members: readonly [...{ [I in keyof T]: Pending<T[I]> }],
  ): Promise<T> {
    const { live } = this;
    const results = async (operations: Operation[]) => {
      for (const member of operations) if (member.isLocal) await observe(live, member, false);
      if (operations.length) {
        const operation = this.#begin(key, pb.EntryKind.ALL);
        join(live, operation, operations);
        await observe(live, operation);
      }
      const values = [];
      for (const member of operations) values.push(await observe(live, member));
      return values as T;
    };
    return live.enter(() => {
      live.check(live.scope());
      return handled(results(operationsOf(members, members.length)));
    });
  }

  /** Returns the cluster's time when the run first reached this key. */
  async now(key: string): Promise<Date> {
    return new Date((await this.#value(key, () => "")).endedWallMillis);
  }

  /** Returns a function like `Math.random` with a recorded seed. It is not suitable for secrets. */
  async random(key: string): Promise<() => number> {
    let state = (await this.#value(key, newToken)).result;
    return () => {
      state = createHash("sha256").update(state).digest();
      return state.readUIntBE(0, 6) / 2 ** 48;
    };
  }

  async uuid(key: string): Promise<string> {
    const { result } = await this.#value(key, () => `"${randomUUID()}"`);
    return result.toString().replaceAll('"', "");
  }

  /** Records `current`, or 0 for a run that passed this point before the marker was added. */
  async version(key: string, current: number): Promise<number> {
    checkInteger("the version", current, 1);
    const { live } = this;
    const scope = live.scope();
    const fullKey = scope.prefix + escape(this.#prefix + key);
    if (!live.ended.done && isPassed(live.scheduler.exchange, scope, fullKey)) return 0;
    const recorded = this.#value(key, ({ origin }) =>
      origin.insertedAt ||
      live.history.hasUnreached(scope.prefix) ||
      live.history.mayRepeatOldCall(scope.prefix)
        ? 0
        : current,
    );
    if (scope.queue.begun.has(fullKey)) scope.queue.addMarker(fullKey);
    return Number((await recorded).result.toString());
  }

  /** Reports what this invocation has used of the charges that its function reserves. */
  async spent(...charges: Charge[]): Promise<void> {
    const { live } = this;
    await live.enter(() => {
      live.check(live.scope());
      live.spent = charges.map(chargeMessage);
      live.scheduler.exchange.queue({ spending: { spent: live.spent } }, true);
      live.scheduler.advance();
      return Promise.resolve();
    });
  }

  /**
   * Return this from the handler to start it again with this input and an empty history. The run
   * keeps its id and its buffered signals. The type `never` keeps it out of the result's type.
   */
  continueAsNew(input?: unknown): never {
    const { live } = this;
    if (live.scope().owner)
      throw live.fail(
        new FinalFailure(
          "a step or effect cannot continue as new; use 'return run.continueAsNew(input)' in the handler",
        ),
      );
    live.asksToContinue = true;
    return new Continuation(input) as never;
  }

  #begin(key: string, kind: pb.EntryKind, item?: Item): Operation {
    return this.live.begin(this.#prefix, key, kind, item);
  }

  #step(key: string, step: Step): Operation {
    return startLocal(this.live, this.#begin(key, pb.EntryKind.STEP), step.run);
  }

  #effect(key: string, body: (call: EffectCall) => unknown, options: EffectOptions): Operation {
    const begun = this.#begin(key, pb.EntryKind.EFFECT);
    if (!Reflect.get(Object(body) as object, "ofAdapter")) noteKey(begun.scope);
    return startLocal(this.live, begun, (live, operation) =>
      new Effect(live, operation, body, options).run(),
    );
  }

  /** @internal Records a fact about a try. Unlike a step, it is no progress that renews the attempts. */
  note(key: string, data: unknown): Promise<unknown> {
    return this.#value(key, () => encode(data, `'${key}'`, false).toString(), false);
  }

  #value(
    key: string,
    fresh: (operation: Operation) => string | number,
    reacts = true,
  ): Promise<Entry> {
    const { live } = this;
    return live.enter(() => {
      const operation = this.#begin(key, pb.EntryKind.VALUE);
      operation.origin.predetermined = !reacts;
      startLocal(live, operation, () => value(live, operation, () => fresh(operation)));
      return observe(live, operation);
    });
  }

  #started<T>(operation: Operation, deadlock?: Error): Promise<Pending<T>> {
    return Promise.resolve(new Started<T>(this.live, operation, deadlock));
  }

  #await<T>(key: string, plan: () => plans.Plan<T>): Promise<T> {
    return this.live.enter(() => observe(this.live, this.#remote(key, plan(), false)));
  }

  #start<T>(key: string, makePlan: () => plans.Plan<T>): Promise<Pending<T>> {
    return this.live.enter(() => {
      const plan = makePlan();
      return this.#started(this.#remote(key, plan, true), plan.deadlock);
    });
  }

  #remote(key: string, { kind, item, outcome }: plans.Plan<unknown>, promised: boolean): Operation {
    const operation = this.#begin(key, kind, item);
    if (kind === pb.EntryKind.CHILD) noteKey(operation.scope);
    if (!promised) operation.pauseMillis = item.sleep?.millis;
    const { name, timeoutMillis } = item.receive ?? {};
    if (name) operation.signal = { name, timed: timeoutMillis !== undefined, turn: 0 };
    operation.read = (entry) => {
      if (entry.cancelled) throw new WaitCancelled(entry.key, "it was cancelled");
      return outcome(entry);
    };
    const known = this.live.history.entries.get(operation.key);
    const exists = known && sameTerms(known.question.asked, item.question);
    startRemote(this.live, operation, exists ? undefined : item, promised);
    return operation;
  }
}

function timerFor(duration?: Duration): plans.Plan<void> {
  if (duration === undefined)
    throw new TypeError('a sleep needs a key and a duration, as in run.sleep("pause", "10s")');
  return plans.timer({ millis: millis(duration) });
}
