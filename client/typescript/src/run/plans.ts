// How each operation that the cluster settles is started, and how its outcome is read.
import { checkSchema, type Schema } from "../codec.js";
import type { Entry } from "../engine/history.js";
import type { Invocation } from "../engine/invocation.js";
import { failed } from "../engine/results.js";
import { traceOfChild } from "../engine/spans.js";
import { decodeOnce } from "../engine/waits.js";
import { ChildFailed, InvalidSignal, PayloadError, SignalTimeout } from "../errors.js";
import type { DurableFunction } from "../function.js";
import { checkOptions } from "../options.js";
import { type Init, pb } from "../protocol/index.js";
import { type Duration, millis } from "../time.js";
import { findDeadlock } from "./held-keys.js";
import { type Answer, newQuestion, type QuestionOptions, readAnswer } from "./questions.js";

export interface Plan<T> {
  kind: pb.EntryKind;
  item: Init<pb.RunItem>;
  outcome: (entry: Entry) => T | Promise<T>;
  deadlock?: Error;
}

export interface SignalOptions<T = unknown> {
  /** The default is the key. */
  name?: string;
  timeout?: Duration;
  returns?: Schema<T>;
}

export function timer(sleep: Init<pb.StartSleep>): Plan<void> {
  return { kind: pb.EntryKind.SLEEP, item: { sleep }, outcome: () => undefined };
}

export function question(text: string, options: QuestionOptions): Plan<Answer> {
  return {
    kind: pb.EntryKind.QUESTION,
    item: { question: newQuestion(text, options) },
    outcome: readAnswer,
  };
}

export function approval(text: string, options: QuestionOptions): Plan<boolean> {
  const fallback = options.default ?? (options.timeout === undefined ? undefined : "no");
  return {
    ...question(text, { ...options, default: fallback, choices: ["yes", "no"] }),
    outcome: (entry) => entry.question.answer.toLowerCase() === "yes",
  };
}

export function signal<T>(live: Invocation, key: string, options: SignalOptions<T>): Plan<T> {
  checkOptions(options, ["name", "timeout", "returns"]);
  const { name = key, timeout, returns } = options;
  checkSchema("returns", returns);
  return {
    kind: pb.EntryKind.SIGNAL,
    item: { receive: { name, timeoutMillis: timeout === undefined ? undefined : millis(timeout) } },
    async outcome(entry) {
      if (entry.timedOut)
        throw new SignalTimeout(entry.key, `signal '${name}' did not arrive in time`);
      try {
        return await decodeOnce(live, entry.key, entry.result, returns, `signal '${name}'`);
      } catch (error) {
        throw error instanceof PayloadError ? new InvalidSignal(entry.key, error.message) : error;
      }
    },
  };
}

export function child<In, T>(
  live: Invocation,
  target: DurableFunction<In, T>,
  input: In,
  { wait = false, detached = false },
): Plan<T> {
  const task = newTask(live, target, input);
  const deadlock = findDeadlock(live.grant, task, wait);
  if (deadlock && wait) throw deadlock;
  return {
    kind: pb.EntryKind.CHILD,
    item: { child: { task, detached } },
    deadlock,
    outcome(entry) {
      if (entry.state === pb.EffectState.FAILED) throw failed(ChildFailed, entry);
      return decodeOnce(
        live,
        entry.key,
        entry.result,
        target.returns,
        `the result of '${entry.key}'`,
      );
    },
  };
}

export function cleanup<In>(
  live: Invocation,
  target: DurableFunction<In, unknown>,
  input: In,
): Plan<void> {
  // A cleanup takes the fields that it shares with a task.
  return {
    kind: pb.EntryKind.CLEANUP,
    item: { cleanup: newTask(live, target, input) },
    outcome: () => undefined,
  };
}

function newTask<In>(
  live: Invocation,
  target: DurableFunction<In, unknown>,
  input: In,
): Init<pb.NewTask> {
  if (!("newTask" in Object(target)))
    throw new TypeError(
      "expected a key and a durable function; define one with app.task, or use a step",
    );
  const { traceparent, tracestate } = traceOfChild(live);
  try {
    return { ...target.newTask(input), traceparent, tracestate };
  } catch (error) {
    throw error instanceof PayloadError ? live.fail(error) : error;
  }
}
