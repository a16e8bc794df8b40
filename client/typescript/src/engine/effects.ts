import { CAPS_ONLY, type Charge, type ChargeMessage, chargeMessage } from "../charge.js";
import {
  EffectFailed,
  EffectUnknown,
  FinalFailure,
  HandlerExit,
  PayloadError,
  QuotaExceeded,
  RetryAfter,
  UnreadablePayload,
} from "../errors.js";
import { classify, wasTurnedAway, Kind, read, record } from "../failure/index.js";
import { asError, describe, warn } from "../failures.js";
import { checkOptions } from "../options.js";
import { type Init, pb } from "../protocol/index.js";
import { now } from "../time.js";
import { abortOf } from "./aborts.js";
import { type EffectCall, spender } from "./effect-call.js";
import type { Entry } from "./history.js";
import type { Invocation } from "./invocation.js";
import { newToken } from "./journal.js";
import { ABORTED } from "./keys.js";
import { checkNotMoved } from "./lost-context.js";
import { Aborted, Dropped } from "./operations.js";
import { replaced } from "./passed-branches.js";
import { backOff, untilAccepted } from "./pauses.js";
import { failed, ResultType, type Stored, UNUSABLE, write } from "./results.js";
import { Operation } from "./scope.js";
import { asksForLater, STEP_OPTIONS, type StepOptions, Tries, TRIES_DEFAULT } from "./tries.js";
import { unreadInside } from "./unread.js";

// A failure with this prefix is not retried.
const FAILED_BY = "failed, says ";
const REPEATED = "repeated with the same key";
const STRAGGLER_MILLIS = 60_000;
const { DONE, FAILED, UNKNOWN } = pb.EffectState;

export interface EffectOptions<T = unknown> extends StepOptions<T> {
  /** What each try reserves. */
  charges?: readonly Charge[];
  /**
   * Finds the result of a call with an unknown outcome, or returns nothing if it was not made.
   * `false` counts as nothing, unless `returns` accepts it.
   */
  lookUp?: (call: EffectCall) => T | null | undefined | Promise<T | null | undefined>;
  /** The person who decides about a call with an unknown outcome. */
  holdFor?: string;
  /** Says a text result that the function did not stream itself. */
  says?: boolean;
}

/** Takes one effect from its recorded state to its outcome, recording each intent first. */
export class Effect {
  readonly #tries: Tries;
  readonly #key: string;
  readonly #type: ResultType;
  readonly #charges: ChargeMessage[];
  // Distinguishes these intents from those of an earlier try of an enclosing step.
  readonly #token = newToken();
  #spent: ChargeMessage[] = [];
  #unknowns = 0;
  #error?: Error;
  #abort: ReturnType<typeof abortOf>;
  #staleSignals = 0;
  #retryAfter?: number;
  #stored?: Stored;

  constructor(
    private readonly live: Invocation,
    private readonly operation: Operation,
    private readonly body: (call: EffectCall) => unknown,
    private readonly options: EffectOptions,
  ) {
    checkOptions(options, [...STEP_OPTIONS, "charges", "lookUp", "holdFor", "says"]);
    this.#tries = new Tries(body, options, options.retryIf ? 500 : 0);
    this.#key = operation.key;
    operation.held = options.holdFor !== undefined;
    this.#type = new ResultType(this.#key, options.returns);
    this.#charges = options.charges?.map(chargeMessage) ?? [];
  }

  async run(): Promise<unknown> {
    const { history } = this.live;
    // Such an effect is repeated only if it did not act.
    if (this.options.lookUp || this.operation.held) history.inDoubt?.delete(this.#key);
    let entry = history.entries.get(this.#key);
    if (entry && history.settled(this.#key + ABORTED)) throw this.#aborted();
    if (entry && history.pausedTries?.get(this.#key) === entry.tries)
      this.#unknowns = Math.min(entry.unknowns, this.#triesMax - 1);
    if (!entry && history.effectsByName.size)
      await checkNotMoved(history, this.operation, (key) =>
        this.live.scheduler.operations.has(key),
      );
    while (entry?.state !== DONE) {
      if (entry?.state === FAILED) await this.#afterFailure(entry);
      else {
        await this.#tries.admit(this.live, this.operation);
        await (entry?.state === UNKNOWN ? this.#afterUnknown(entry) : this.#attempt(1));
      }
      entry = history.known(this.#key);
    }
    const result =
      this.#stored?.result === entry.result ? this.#stored.value : await this.#decode(entry);
    if (this.options.says && typeof result === "string") this.#say(entry, result);
    return result;
  }

  get #idempotencyKey(): string {
    return `${this.live.history.runId}/${this.#key}`;
  }

  get #triesMax(): number {
    const invited = (this.options.retryIf ?? this.#retryAfter) !== undefined;
    return this.options.tries ?? (invited ? TRIES_DEFAULT : 1);
  }

  async #decode({ result, settled }: { result: Buffer; settled: string }): Promise<unknown> {
    try {
      return await this.#type.decode(result);
    } catch (error) {
      if (!(error instanceof PayloadError) || !settled) throw error;
      // An operator who settles an unknown outcome types plain text.
      return this.#type.decode(Buffer.from(JSON.stringify(result.toString())));
    }
  }

  #say(entry: Entry, text: string): void {
    const { output, root } = this.live;
    const own = { prefix: `${this.#key}/`, said: 0 };
    // Earlier releases recorded all output as the handler's.
    const speaker = Object.hasOwn(entry, "origin") ? own : root;
    if (output.hasText(own.prefix) && !(speaker === own && entry.settled.startsWith("done")))
      return;
    output.say(speaker, text);
    output.finish(own);
  }

  async #afterFailure(entry: Entry): Promise<void> {
    const { live, operation } = this;
    const counted = entry.failure ? entry.failures : 0;
    this.#retryAfter = read(entry.result, entry.failure).retryAfter;
    if (counted && (counted >= this.#triesMax || entry.failure.startsWith(FAILED_BY)))
      throw failed(EffectFailed, entry);
    await this.#tries.admit(live, operation);
    if (counted)
      await backOff(live, operation, entry.tries, this.#tries.pause(counted, this.#retryAfter));
    else if (asksForLater(this.#error)) await this.#tries.postpone(live, operation, this.#error);
    await this.#attempt(entry.tries + 1);
  }

  async #afterUnknown({ tries: number, failure, result }: Entry): Promise<void> {
    const { holdFor, lookUp } = this.options;
    if (failure.startsWith(UNUSABLE)) {
      // The call is never repeated. Corrected code may be able to use what was kept.
      const kept = await this.#type.reuse(result);
      if (!kept.failure) return this.#done(number, kept, "done, says the kept result");
      if (await this.#found(number)) return;
      throw this.#unusable(failure);
    }
    if (holdFor !== undefined) return this.#askPerson(number, holdFor);
    if (await this.#found(number)) return;
    if ((await this.#pauseAfterUnknown(number)) && (await this.#found(number))) return;
    await this.#attempt(number + 1, lookUp ? "repeated: the other side did not have it" : REPEATED);
  }

  /** Returns whether time has passed, in which the call may still have arrived. */
  async #pauseAfterUnknown(number: number): Promise<boolean> {
    const { live, operation } = this;
    const cause = this.#error;
    if (this.#abort === "deliberate") {
      // If the code has failed, its next pass may need this effect.
      if (operation.scope.returned) throw new Dropped();
      const marker = new Operation(operation.scope, this.#key + ABORTED, pb.EntryKind.VALUE);
      // The entry counts as nested, so no replay waits for the handler to begin it.
      Object.assign(marker.origin, { turn: 1, scopeLength: this.#key.length });
      await write(live, marker, { step: { value: true } });
      throw this.#aborted();
    }
    if (asksForLater(cause)) await this.#tries.postpone(live, operation, cause);
    else if (cause && this.#unknowns >= this.#triesMax) {
      const text = `the outcome of '${this.#key}' is unknown: ${describe(cause)}. For a definite rejection, throw FinalFailure`;
      const later = this.#retryAfter
        ? new RetryAfter(this.#retryAfter, text)
        : new EffectUnknown(text, { cause });
      this.#unknowns = 0;
      // A signal that the handler has created is replaced only by a new attempt.
      const { owner, running } = operation.scope;
      if (
        this.#abort &&
        ++this.#staleSignals > 1 &&
        !owner &&
        ![...running].some(({ inner }) => inner?.used)
      )
        throw later;
      await this.#tries.postpone(live, operation, later);
    } else {
      const millis = this.#unknowns && this.#tries.pause(this.#unknowns, this.#retryAfter);
      await backOff(live, operation, number, millis);
      return millis > 0 || Boolean(live.history.pausedTries?.has(this.#key));
    }
    return true;
  }

  #aborted(): Error {
    return new Aborted(`the outcome of '${this.#key}' is unknown, because the handler aborted it`);
  }

  async #found(number: number): Promise<boolean> {
    const { lookUp, returns } = this.options;
    while (lookUp) {
      const { straggler } = this.#tries;
      const running = straggler?.done === false;
      let found;
      try {
        found = await this.#call(lookUp, number, "look-up");
      } catch (cause) {
        if (cause instanceof HandlerExit) throw cause;
        const text = `the look-up of '${this.#key}' failed: ${describe(cause)}`;
        const { retryAfter } = classify(cause);
        const doubt = retryAfter
          ? new RetryAfter(retryAfter, text)
          : new EffectUnknown(text, { cause });
        await this.#tries.postpone(this.live, this.operation, doubt);
        continue;
      }
      const stored = found !== undefined && found !== null && (await this.#type.store(found));
      if (stored && (found !== false || (returns && !stored.failure))) {
        await this.#done(number, stored, "done, says the other side");
        return true;
      }
      if (!running) break;
      // A look-up proves nothing while the try that timed out can still make the call.
      if (!(await straggler.wait(STRAGGLER_MILLIS, this.operation.stopped)))
        throw new FinalFailure(
          `the outcome of '${this.#key}' is unknown, because its code is still running long after its timeout. ` +
            "Pass call.signal to its client, and resume the run",
        );
    }
    return false;
  }

  async #askPerson(number: number, to: string): Promise<void> {
    const { live } = this;
    const text =
      `Nobody knows whether the call '${this.#key}' was made (idempotency key ` +
      `${this.#idempotencyKey}). If it is done, give its result as the note.`;
    const key = `${this.#key}/unknown-${number}`;
    const ask = { text, to, choices: ["repeat", "done", "failed"] };
    const send = async () => {
      const result = await live.holding(() => live.journal.send({ key, ask }));
      // The try in doubt may have reported its result after all.
      return live.history.settled(this.#key) ? { ...result, waitsFor: "" } : result;
    };
    const asked = await untilAccepted(live, this.operation, key, send);
    this.#error = undefined;
    if (live.history.settled(this.#key)) return;
    const { question } = await live.agent.call("GetQuestion", { questionId: asked.childId });
    const { answer, note } = question;
    const who = question.answeredBy || "a person";
    live.journal.envelopes.require(note);
    if (answer === "repeat") await this.#attempt(number + 1, `repeated, says ${who}`);
    else if (answer === "done") {
      const [result, settled] = [Buffer.from(note), `done, says ${who}`];
      const stored = await this.#decode({ result, settled }).then(
        (value): Stored => ({ result, value }),
        (error: unknown) => ({ result, failure: describe(error, UNUSABLE) }),
      );
      await this.#done(number, stored, settled);
    } else
      await this.#end({
        number,
        state: FAILED,
        failure: FAILED_BY + who,
        settled: FAILED_BY + who,
      });
  }

  /** Makes the call if the cluster lets this try begin. */
  async #attempt(number: number, settled = ""): Promise<void> {
    const { live, operation, body } = this;
    const { probe } = live;
    live.divergence.checkCall(operation);
    if (operation.displaces) {
      live.divergence.replayAgain(
        `'${operation.displaces}' was not reached in time`,
        operation.scope,
      );
      throw replaced(operation.displaces, this.#key);
    }
    live.checkTimeFor(operation, this.options.holdFor === undefined ? undefined : Infinity);
    const item = { token: this.#token, begin: { number, settled, charges: this.#charges } };
    const intent = await untilAccepted(live, operation, JSON.stringify(this.#charges), () =>
      write(live, operation, item),
    );
    if (!intent.begun) return;
    if (operation.stopped.done && settled !== REPEATED) await this.#notMade(number);
    const begun = now();
    let value;
    try {
      value = await this.#call(
        probe ? (call) => probe.effect(this.#key, body, call) : body,
        number,
      );
    } catch (error) {
      // An effect that was interrupted may have acted, so its outcome stays unknown.
      if (error instanceof HandlerExit) throw error;
      this.#abort = abortOf(asError(error), operation, begun);
      return void (await this.#threw(number, error, settled === REPEATED));
    }
    await this.#done(number, await this.#type.store(value));
  }

  #call(body: (call: EffectCall) => unknown, number: number, mode?: "look-up"): Promise<unknown> {
    const spent = spender(this.#key, this.#charges, (this.#spent = []));
    const fields = { idempotencyKey: this.#idempotencyKey, number, spent };
    return this.#tries.once(
      this.live,
      this.operation,
      (call) => body(Object.assign(call, fields)),
      number,
      mode,
    );
  }

  #threw(number: number, error: unknown, inDoubt: boolean): Promise<unknown> {
    const { kind, retryAfter } = classify(error);
    this.#error = asError(error);
    this.#retryAfter = retryAfter;
    if (!asksForLater(error))
      warn(`effect '${this.#key}' failed on try ${number}: ${describe(error)}`);
    const cautious = (this.options.lookUp ?? this.options.holdFor) !== undefined;
    const doubtful =
      kind >= (cautious ? Kind.SUSPECT : Kind.UNKNOWN) ||
      error instanceof QuotaExceeded ||
      error instanceof UnreadablePayload;
    const free = wasTurnedAway(error) && !this.live.output.hasOwnText(`${this.#key}/`);
    if (kind !== Kind.FINAL && (inDoubt || doubtful)) {
      this.#unknowns++;
      const turnedAway = inDoubt && free;
      if (turnedAway) this.#refund();
      return this.#end({ number, state: UNKNOWN, costKnown: turnedAway });
    }
    if (asksForLater(error)) return this.#notMade(number);
    if (free) this.#refund();
    const final = this.#triesMax > 1 && this.#tries.isFinal(error);
    const failure = describe(error, final ? `${FAILED_BY}the handler: ` : "");
    return this.#end({
      number,
      state: FAILED,
      failure,
      result: record(error, unreadInside(this.live, this.#key)),
    });
  }

  /** A failure without a message is not counted, so the call can run again. */
  #notMade(number: number): Promise<unknown> {
    this.#refund();
    return this.#end({ number, state: FAILED });
  }

  #refund(): void {
    const spent = spender(this.#key, this.#charges, this.#spent);
    for (const { key, unit } of this.#charges) spent(key || CAPS_ONLY, unit, 0);
  }

  async #done(number: number, stored: Stored, settled?: string): Promise<void> {
    const { result, failure } = (this.#stored = stored);
    await this.#end(
      failure
        ? { number, result, state: UNKNOWN, failure, costKnown: true }
        : { number, result, state: DONE, settled },
    );
    if (failure) throw this.#unusable(failure);
  }

  #end(end: Init<pb.EndEffect>): Promise<unknown> {
    return write(this.live, this.operation, { end: { ...end, spent: this.#spent.splice(0) } });
  }

  #unusable(failure: string): Error {
    return new FinalFailure(
      `${failure}. The call will not be repeated. Correct the handler, give '${this.#key}' its result ` +
        "with 'caxton effect settle' if the kept one does not fit, and resume the run",
    );
  }
}
