import { createHash, randomUUID } from "node:crypto";
import { type Charge, chargeMessage } from "../charge.js";
import type { Client } from "../client.js";
import { FinalFailure } from "../errors.js";
import type { DurableFunction } from "../function.js";
import { handled, Latch } from "../latch.js";
import { checkInteger, checkOptions } from "../options.js";
import { pb } from "../protocol/index.js";
import { type Duration, millis } from "../time.js";
import { Effect, type EffectCall, type EffectOptions } from "./effects.js";
import type { Entry } from "./history.js";
import { type LiveRun, newToken } from "./live.js";
import { checkMembers, join, Local, type Pending, race, Remote } from "./pending.js";
import { mustBeAwaited } from "./awaited.js";
import * as plans from "./plans.js";
import { type Answer, type QuestionOptions, sameTerms } from "./questions.js";
import { Operation } from "./scope.js";
import { record, Step } from "./steps.js";
import type { StepCall, StepOptions } from "./tries.js";
import { wait } from "./waits.js";

/** An input that can be omitted if the function takes none. */
type Input<In, Rest extends unknown[] = []> = undefined extends In
  ? [input?: In, ...Rest]
  : [input: In, ...Rest];

/**
 * The durable operations of one run. Each records its outcome under a key that is used once.
 *
 * After a wait or a crash the handler starts again from the top, and recorded operations return
 * immediately. Code outside steps and effects must depend only on the input and on their outcomes.
 */
export class Run {
  /** @internal */
  readonly live: LiveRun;
  /** @internal */
  readonly grant: pb.Grant;
  readonly #prefix: string;

  /** @internal */
  constructor(live: LiveRun, prefix = "") {
    this.live = live;
    this.grant = live.grant;
    this.#prefix = prefix;
  }

  /** The id of the run's task. A redrive or fork has a new id. */
  get id(): string {
    return this.grant.taskId;
  }

  /** The number of the current attempt, from 1. It is not recorded. */
  get attempt(): number {
    return this.grant.attempt;
  }

  /** A token that increases with each invocation, so other systems can reject stale writes. */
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
    return this.live.lease.client;
  }

  /** Aborts when the calling code's result is no longer wanted, as after a cancellation. */
  get abortSignal(): AbortSignal {
    return this.live.scope().signal;
  }

  /** Returns a view whose keys begin with `name/`, for a loop iteration or a helper. */
  scope(name: string | number): Run {
    return new Run(this.live, `${this.#prefix}${name}/`);
  }

  /** Appends to the text that `Handle.follow` streams. A replay writes the text again. */
  say(text: string): void {
    const scope = this.live.scope();
    // Late text is dropped, because an error in a stream's listener would end the process.
    if (!scope.closed && (scope.owner || !this.live.hasEnded())) scope.say(text);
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
    return this.live.enter(() => {
      const step = new Step(body, options);
      return this.#begin(key, pb.EntryKind.STEP).run(step.run);
    });
  }

  startStep<T>(
    key: string,
    body: (call: StepCall) => T | PromiseLike<T>,
    options: StepOptions<T> = {},
  ): Promise<Pending<T>> {
    return this.live.enter(() => {
      const stop = new Latch();
      const step = new Step(body, options, stop);
      const operation = this.#begin(key, pb.EntryKind.STEP);
      return Promise.resolve(new Local(operation, operation.run(step.run), stop));
    });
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
    return this.live.enter(() =>
      this.#begin(key, pb.EntryKind.EFFECT).run((operation) =>
        new Effect(operation, body, options).run(),
      ),
    );
  }

  /** Starts an effect. The run does not end or suspend before it finishes. */
  startEffect<T>(
    key: string,
    body: (call: EffectCall) => T | PromiseLike<T>,
    options: EffectOptions<T> = {},
  ): Promise<Pending<T>> {
    return this.live.enter(() => {
      const operation = this.#begin(key, pb.EntryKind.EFFECT);
      const work = operation.run(() => new Effect(operation, body, options).run());
      return Promise.resolve(new Local(operation, work));
    });
  }

  /** Suspends the run for at least this long by the cluster's clock. */
  sleep(key: string, duration: Duration): Promise<void> {
    return this.#await(key, () => timerFor(duration));
  }

  sleepUntil(key: string, end: Date): Promise<void> {
    return this.#await(key, () =>
      plans.timer({
        untilWallMillis: checkInteger("the end time", end.getTime(), 0, Number.MAX_SAFE_INTEGER),
      }),
    );
  }

  startSleep(key: string, duration: Duration): Promise<Pending<void>> {
    return this.#start(key, () => timerFor(duration));
  }

  /** Returns the oldest unconsumed signal's payload. Throws `SignalTimeout` or `InvalidSignal`. */
  signal<T = unknown>(key: string, options: plans.SignalOptions<T> = {}): Promise<T> {
    return this.#await(key, () => plans.signal(key, options));
  }

  /** Prepares to receive a signal. If this loses a race, it consumes no signal. */
  startSignal<T = unknown>(key: string, options: plans.SignalOptions<T> = {}): Promise<Pending<T>> {
    return this.#start(key, () => plans.signal(key, options));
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
      () =>
        scope.close(
          scope.fail(
            new FinalFailure(
              `approval '${key}' was not awaited. Write "await run.approve(...)", or use startQuestion to do other work first`,
            ),
          ),
        ),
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
      checkMembers(members, 1);
      return this.#begin(key, pb.EntryKind.ANY).run(
        (operation) => race(operation, members) as Promise<Member>,
      );
    });
  }

  /** Waits for every member. Returns their results, or throws the first one's failure. */
  all<T extends unknown[]>(
    key: string,
    members: readonly [...{ [I in keyof T]: Pending<T[I]> }],
  ): Promise<T> {
    return this.live.enter(async () => {
      checkMembers(members, members.length);
      for (const member of members) if (member instanceof Local) await member.finish();
      await this.#begin(key, pb.EntryKind.ALL).run((operation) => join(operation, members));
      const results = [];
      for (const member of members) results.push(await member.result());
      return results as T;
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
    const { result } = await this.#value(key, () =>
      this.live.history.isReplaying() ? 0 : current,
    );
    return Number(result.toString());
  }

  /** Reports what this invocation has used of the charges that its function reserves. */
  async spent(...charges: Charge[]): Promise<void> {
    const spending = { spent: charges.map(chargeMessage) };
    await this.live.enter(() =>
      new Operation(this.live.scope(), "spent").run(() => this.live.send({ spending })),
    );
  }

  #begin(key: string, kind: pb.EntryKind): Operation {
    return this.live.begin(this.#prefix, key, kind);
  }

  #value(key: string, fresh: () => string | number): Promise<Entry> {
    return this.live.enter(() =>
      this.#begin(key, pb.EntryKind.VALUE).run(
        (operation) =>
          this.live.history.settled(operation.key) ??
          record(operation, { value: true, result: Buffer.from(String(fresh())) }),
      ),
    );
  }

  #await<T>(key: string, plan: () => plans.Plan<T>): Promise<T> {
    return handled(this.#start(key, plan, true).then((pending) => pending.result()));
  }

  /** Starts an entry unless it exists. With `waits`, the same write also waits for it. */
  #start<T>(given: string, plan: () => plans.Plan<T>, waits = false): Promise<Pending<T>> {
    return this.live.enter(() => {
      const { kind, item, outcome, deadlock } = plan();
      return this.#begin(given, kind).run(async (operation) => {
        const { key, live } = operation;
        const known = live.history.entries.get(key);
        if (!known || !sameTerms(known.question.asked, item.question)) {
          live.history.entries.delete(key);
          await (waits ? wait(operation, { ...item, key }) : live.write({ ...item, key }));
        }
        return new Remote(live, key, outcome, deadlock);
      });
    });
  }
}

function timerFor(duration?: Duration): plans.Plan<void> {
  if (duration === undefined)
    throw new TypeError('a sleep needs a key and a duration, as in run.sleep("pause", "10s")');
  return plans.timer({ millis: millis(duration) });
}
