import { type Charge, chargeMessage } from "../charge.js";
import { decode, encode } from "../codec.js";
import {
  EffectFailed,
  EffectUnknown,
  FinalFailure,
  HandlerExit,
  LeaseLost,
  PayloadError,
} from "../errors.js";
import { asError, describe, warn } from "../failures.js";
import { checkOptions } from "../options.js";
import { type Init, pb } from "../protocol/index.js";
import { leavesDoubt } from "./doubt.js";
import type { Entry } from "./history.js";
import { type Item, type LiveRun, newToken, Suspended } from "./live.js";
import type { Operation } from "./scope.js";
import { STEP_OPTIONS, type StepCall, type StepOptions, Tries } from "./tries.js";

// A failure with this prefix is not retried.
const FAILED_BY = "failed, says ";
const REPEATED = "repeated with the same key";
const { DONE, FAILED, UNKNOWN } = pb.EffectState;

export interface EffectCall extends StepCall {
  /** The same in every try. */
  readonly idempotencyKey: string;
  /** The number of the try, from 1. */
  readonly number: number;
  /** Reports the amount actually used, which replaces the reservation on that budget. */
  readonly spent: (...charge: [Charge] | [budget: string, unit: string, amount: number]) => void;
}

export interface EffectOptions<T = unknown> extends StepOptions<T> {
  /** What each try reserves. */
  charges?: readonly Charge[];
  /** Finds the result of a call with an unknown outcome, or returns nothing if it was not made. */
  lookUp?: (call: EffectCall) => T | null | undefined | Promise<T | null | undefined>;
  /** The person who decides about a call with an unknown outcome. */
  holdFor?: string;
  /** Set this if the function streams its text result with `say`, so that a replay does too. */
  says?: boolean;
}

/** Takes one effect from its recorded state to its outcome, recording each intent first. */
export class Effect<T> {
  readonly #tries: Tries;
  readonly #live: LiveRun;
  readonly #key: string;
  // Distinguishes these intents from those of an earlier try of an enclosing step.
  readonly #token = newToken();
  #spent = new Map<string, Init<pb.Charge>>();
  #unknowns = 0;
  #error?: Error;

  constructor(
    private readonly operation: Operation,
    private readonly body: (call: EffectCall) => unknown,
    private readonly options: EffectOptions<T>,
  ) {
    checkOptions(options, [...STEP_OPTIONS, "charges", "lookUp", "holdFor", "says"]);
    this.#tries = new Tries(body, options, 1, 0);
    this.#live = operation.live;
    this.#key = operation.key;
  }

  async run(): Promise<T> {
    let entry = this.#live.history.settled(this.#key) ?? (await this.#attempt(1));
    while (entry.state !== DONE) {
      this.operation.scope.check();
      entry = await (entry.state === FAILED
        ? this.#afterFailure(entry)
        : this.#afterUnknown(entry.tries));
    }
    const result = await this.#result();
    if (this.options.says && !this.operation.inner?.said) this.operation.scope.say(String(result));
    return result;
  }

  get #what(): string {
    return `the result of '${this.#key}'`;
  }

  get #idempotencyKey(): string {
    return `${this.#live.history.runId}/${this.#key}`;
  }

  async #result(): Promise<T> {
    await this.#live.history.readUnsettled([this.#key]);
    const { result, settled } = this.#live.history.known(this.#key);
    try {
      return await decode(result, this.options.returns, this.#what);
    } catch (error) {
      if (!(error instanceof PayloadError) || !settled) throw error;
      // An operator who settles an unknown outcome types plain text.
      return decode(encode(result.toString(), this.#what), this.options.returns, this.#what);
    }
  }

  async #afterFailure({ failure, failures, tries }: Entry): Promise<Entry> {
    if (failures) {
      if (failures >= this.#tries.max || failure.startsWith(FAILED_BY))
        throw new EffectFailed(this.#key, failure, this.#error);
      await this.#live.ended.wait(this.#tries.pause(failures));
    }
    return this.#attempt(tries + 1);
  }

  async #afterUnknown(number: number): Promise<Entry> {
    const { holdFor, lookUp } = this.options;
    if (holdFor !== undefined) return this.#askPerson(number, holdFor);
    if (lookUp) {
      const found = await this.#call(lookUp, number).catch((cause: unknown) => {
        if (cause instanceof HandlerExit) throw cause;
        throw new EffectUnknown(`the look-up of '${this.#key}' failed: ${describe(cause)}`, {
          cause,
        });
      });
      if (found !== undefined && found !== null)
        return this.#done(number, found, "done, says the other side");
    }
    if (this.#unknowns >= this.#tries.max) {
      throw new EffectUnknown(
        `the outcome of '${this.#key}' is unknown: ${describe(this.#error)}`,
        { cause: this.#error },
      );
    }
    if (this.#unknowns) await this.#live.ended.wait(this.#tries.pause(this.#unknowns));
    return this.#attempt(
      number + 1,
      lookUp ? "repeated: the other side did not have it" : REPEATED,
    );
  }

  async #askPerson(number: number, to: string): Promise<Entry> {
    const text =
      `Nobody knows whether the call '${this.#key}' was made (idempotency key ` +
      `${this.#idempotencyKey}). If it is done, give its result as the note.`;
    const asked = await this.#begin({
      key: `${this.#key}/unknown-${number}`,
      ask: { text, to, choices: ["repeat", "done", "failed"] },
    });
    const { question } = await this.#live.lease.call("GetQuestion", { questionId: asked.childId });
    const who = question.answeredBy;
    if (question.answer === "repeat") return this.#attempt(number + 1, `repeated, says ${who}`);
    if (question.answer === "done")
      return this.#end({
        number,
        state: DONE,
        result: Buffer.from(question.note),
        settled: `done, says ${who}`,
      });
    return this.#end({ number, state: FAILED, failure: FAILED_BY + who, settled: FAILED_BY + who });
  }

  /** Makes the call if the cluster lets this try begin, and returns the entry's new state. */
  async #attempt(number: number, settled = ""): Promise<Entry> {
    this.#live.history.entries.delete(this.#key);
    const begin = { number, settled, charges: this.options.charges?.map(chargeMessage) };
    const intent = await this.#begin({ key: this.#key, token: this.#token, begin });
    if (!intent.begun) return intent.effect;
    if (this.operation.scope.closed) throw this.operation.scope.exit();
    return this.#call(this.body, number).then(
      (value) => this.#done(number, value),
      (error: unknown) => this.#threw(number, error, settled === REPEATED),
    );
  }

  #call(body: (call: EffectCall) => unknown, number: number): Promise<unknown> {
    const charges = this.#spent;
    const spent: EffectCall["spent"] = (...given) => {
      const charge =
        given.length === 1 ? given[0] : { budget: given[0], unit: given[1], amount: given[2] };
      const { budget, unit } = charge;
      charges.set(`${budget} ${unit}`, chargeMessage(charge));
      // Throwing would lose the result of a call that has been paid for.
      if (!this.options.charges?.some((each) => each.budget === budget && each.unit === unit))
        warn(
          `effect '${this.#key}' reserved no '${unit}' of budget '${budget}', so its report is not charged`,
        );
    };
    return this.#tries.once(this.operation, (call) =>
      body(Object.assign(call, { idempotencyKey: this.#idempotencyKey, number, spent })),
    );
  }

  async #threw(number: number, error: unknown, repeated: boolean): Promise<Entry> {
    // An effect that was stopped from outside may have acted, so its outcome stays unknown.
    if (this.operation.scope.closed) throw this.operation.scope.exit();
    if (error instanceof HandlerExit) {
      // A failure without a message is not counted, so the call runs again.
      if (!(this.#live.ended.value instanceof LeaseLost))
        await this.#end({ number, state: FAILED });
      throw error;
    }
    this.#error = asError(error);
    warn(`effect '${this.#key}' failed on try ${number}: ${describe(error)}`);
    if (leavesDoubt(error, repeated, (this.options.lookUp ?? this.options.holdFor) !== undefined)) {
      this.#unknowns++;
      return this.#end({ number, state: UNKNOWN });
    }
    const final = error instanceof FinalFailure && this.#tries.max > 1;
    return this.#end({
      number,
      state: FAILED,
      failure: describe(error, final ? `${FAILED_BY}the handler: ` : ""),
    });
  }

  async #done(number: number, value: unknown, settled?: string): Promise<Entry> {
    const result = encode(value, this.#what, false);
    const entry = await this.#end({ number, state: DONE, result, settled });
    if (entry.state === DONE)
      this.#live.history.entries.set(this.#key, Object.assign(entry, { result }));
    return entry;
  }

  async #begin(item: Item): Promise<pb.RunResult> {
    this.operation.scope.check();
    const result = await this.#live.send(item);
    if (result.waitsFor) throw new Suspended(result.waitsFor);
    return result;
  }

  async #end(end: Init<pb.EndEffect>): Promise<Entry> {
    const spent = [...this.#spent.values()];
    this.#spent = new Map();
    return (await this.#live.send({ key: this.#key, end: { ...end, spent } })).effect;
  }
}
