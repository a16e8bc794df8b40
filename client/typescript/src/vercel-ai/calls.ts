// Runs a model or a tool as an effect whose failure reaches the AI SDK as the original error.
import type { EffectCall } from "../engine/effect-call.js";
import type { Invocation } from "../engine/invocation.js";
import { current, noteKey, type Operation } from "../engine/scope.js";
import { asksForLater, TRIES_DEFAULT } from "../engine/tries.js";
import { markTool } from "../engine/unwinding.js";
import { EffectFailed, EffectUnknown, FinalFailure, HandlerExit, TimeoutError } from "../errors.js";
import { messageOf } from "../failure/causes.js";
import { classify, innerOutage, wasTurnedAway, Kind } from "../failure/index.js";
import { text } from "../failure/responses.js";
import { pb } from "../protocol/index.js";
import type { Conversation } from "./conversation.js";
import type { CallOptions } from "./options.js";
import { load, store } from "./values.js";

/** The key of the model call that each error has ended. */
export const modelErrors = new WeakMap<object, string>();

/** The errors of tools that a resume must not run again. */
export const keptErrors = new WeakSet<object>();

/** Ends an effect's tries. Its fields are recorded. */
class CallFailed extends FinalFailure {
  /** The symbols by which `isInstance` recognizes the AI SDK's errors. */
  readonly markers: string[];
  /** Precedes the message. From it, a resume learns which inner call to retry. */
  readonly origin: string;
  /** Whether a resume may repeat a tool whose error no model has seen. */
  readonly outage: boolean;

  constructor(
    cause: unknown,
    readonly aborted: boolean,
  ) {
    const kept = keptErrors.has(cause as object);
    const inner = innerOutage(cause);
    const key = !kept && (modelErrors.get(cause as object) ?? inner?.key);
    const origin = key ? `'${key}' failed: ` : "";
    super(origin + messageOf(cause), { cause });
    this.origin = origin;
    this.outage = !kept && (Boolean(inner) || wasTurnedAway(cause));
    this.name = text(cause, "name") || "Error";
    this.markers = Object.getOwnPropertySymbols(Object(cause))
      .filter((symbol) => Reflect.get(cause as object, symbol) === true)
      .flatMap((symbol) => Symbol.keyFor(symbol) ?? []);
  }
}

/** The caller's signal ended a model call, whose error is the cause. */
export class ModelAborted extends Error {}

export async function recordCall(
  conversation: Conversation,
  kind: "model" | "tool",
  name: string,
  { retryIf, ...options }: CallOptions & { says?: boolean },
  body: (call: EffectCall, signal: AbortSignal) => Promise<unknown>,
  onAbandoned?: (call: EffectCall) => Promise<unknown>,
): Promise<unknown> {
  const { run, signal, outages } = conversation;
  const held = options.holdFor !== undefined;
  const entry = conversation.entry(name);
  // A resume resets the counts, but not the number of the try.
  const forgiven = entry ? Math.max(0, entry.tries - entry.failures - entry.unknowns) : 0;
  let interrupted = kind === "tool" && entry?.state === pb.EffectState.UNKNOWN;
  let inDoubt = false;
  let wasHeld = Boolean(entry?.unknowns);
  // A try of an earlier pass may have sent the key.
  let readKey = kind === "tool" && held && wasHeld;
  let operation: Operation | undefined;
  const hasFailed = (error: unknown, number: number) => {
    if (error instanceof HandlerExit || error instanceof EffectUnknown || asksForLater(error))
      return false;
    const verdict = classify(error);
    if (held && verdict.kind >= Kind.SUSPECT) {
      wasHeld = true;
      return false;
    }
    if (signal?.aborted || error instanceof FinalFailure) return true;
    // This error does not show that the earlier try failed, and the model would call again.
    const unclear = isUnclear(error);
    // A sub-agent's failure is recorded, so every further try would end with it too.
    const recorded = modelErrors.has(error as object);
    // The model would call again with a new key, which defeats the one that the tool has sent.
    const sentKey = readKey || Boolean(operation?.sentKey);
    interrupted ||= kind === "tool" && sentKey && verdict.kind === Kind.UNKNOWN && !recorded;
    if ((inDoubt || (interrupted && unclear && !recorded)) && !held) return false;
    const tries =
      options.tries ?? ((retryIf ?? verdict.retryAfter) === undefined ? 1 : TRIES_DEFAULT);
    return number - forgiven >= tries || (retryIf !== undefined && !retryIf(error));
  };
  const key = run.live.scope().prefix + conversation.key(name);
  // Until the model has seen this error, a resume may continue the sub-agent or repeat the tool.
  const note = (failure: CallFailed) => {
    if (kind !== "tool" || !(failure.outage || (failure.origin && !held))) return failure;
    // A person's verdict would replace the try whose changes a replay restores.
    if (held && conversation.entry(name, `changes-${conversation.entry(name)?.tries}`))
      return failure;
    outages.add(key);
    if (conversation.exit) outages.awaitAnswer("");
    return failure;
  };
  let previous: EffectCall | undefined;
  const once = async (call: EffectCall) => {
    const refund = () => options.charges?.forEach((charge) => call.spent({ ...charge, amount: 0 }));
    // The engine abandons a try that times out, so the next one records that failure.
    const reason: unknown = previous?.signal.reason;
    if (signal?.aborted || (reason instanceof TimeoutError && hasFailed(reason, call.number - 1))) {
      refund();
      if (previous) await onAbandoned?.(call);
      throw new CallFailed(signal?.reason ?? reason, Boolean(signal?.aborted));
    }
    if (held && conversation.entry(name, `outage-${call.number - 1}`)) {
      wasHeld = readKey = true;
      refund();
      throw new EffectUnknown("the tool met an outage, and may have acted before that");
    }
    previous = call;
    const scope = current.getStore();
    operation = scope?.owner;
    if (kind === "tool" && held) noteKey(operation?.scope);
    if (call.number > 1) skipEarlierTries(run.live);
    const watched = new Proxy(call, {
      get(target, field): unknown {
        if (field === "idempotencyKey") {
          readKey = true;
          noteKey(scope);
        }
        return Reflect.get(target, field);
      },
    });
    let value;
    try {
      value = await body(watched, signal ? AbortSignal.any([signal, call.signal]) : call.signal);
    } catch (error) {
      // A person may have chosen to repeat the call only because its key makes that safe.
      if (
        held &&
        readKey &&
        wasHeld &&
        !asksForLater(error) &&
        !modelErrors.has(error as object) &&
        isUnclear(error)
      )
        throw new EffectUnknown(messageOf(error), { cause: error });
      inDoubt ||= kind === "tool" && error instanceof EffectUnknown;
      wasHeld ||= inDoubt;
      if (!hasFailed(error, call.number)) throw error;
      if (wasTurnedAway(error) && !current.getStore()?.said) refund();
      const failure = new CallFailed(error, Boolean(signal?.aborted));
      if (held && kind === "tool" && failure.outage) await run.note(`outage-${call.number}`, true);
      throw note(failure);
    }
    return store(run, value);
  };
  once.ofAdapter = true;
  try {
    const tries = (options.tries ?? TRIES_DEFAULT) + 1;
    if (kind === "model") outages.awaitAnswer(key);
    const result = outages.begin(kind, () =>
      run.effect(conversation.key(name), once, { backoff: 500, ...options, tries }),
    );
    if (kind === "tool") markTool(run.live.scheduler.operations.get(key));
    const value = await result;
    if (kind === "model") outages.answered();
    return load(run, value);
  } catch (error) {
    if (kind === "model") outages.modelFailed();
    if (!(error instanceof EffectFailed && error.cause instanceof CallFailed)) throw error;
    const original = originalOf(error, error.cause);
    note(error.cause);
    if (kind === "model")
      modelErrors.set(Object(original) as object, error.key).set(error, error.key);
    if (error.cause.aborted && kind === "model") throw new ModelAborted("", { cause: original });
    throw original;
  }
}

function isUnclear(error: unknown): boolean {
  const { transient, kind, status } = classify(error);
  return kind !== Kind.FINAL && (transient || kind >= Kind.SUSPECT || status === 409);
}

/** Each try has records of its own, so this one must not wait to reach those of the others. */
function skipEarlierTries(live: Invocation): void {
  const { prefix, queue } = live.scope();
  for (const { key } of live.history.begunIn(prefix))
    if (/^(changes|opaque|outage|partial)-\d+$/.test(key.slice(prefix.length)))
      queue.begun.add(key);
}

function originalOf(failure: Error, recorded: CallFailed): unknown {
  const { name, message, markers, cause = Object.assign(new Error(), { name }) } = recorded;
  if (!(cause instanceof Error)) return cause;
  cause.message = message.replace(recorded.origin, "");
  for (const marker of markers) Reflect.set(cause, Symbol.for(marker), true);
  // A resume retries the failures that are among the causes of the handler's error.
  delete recorded.cause;
  let last = cause;
  while (last.cause instanceof Error) last = last.cause;
  last.cause ??= failure;
  return cause;
}
