import { createHash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { capMessage, type CapUsage } from "./caps.js";
import type { Client } from "./client.js";
import { decode, encode, type Schema } from "./codec.js";
import { NotFound, RunCancelled, RunFailed, TaskFinished, TimeoutError } from "./errors.js";
import { describe, warn } from "./failures.js";
import { Latch } from "./latch.js";
import { checkOptions } from "./options.js";
import { enumName, type Init, pb } from "./protocol/index.js";
import { type Output, OutputReader } from "./run/output.js";
import type { Question } from "./run/questions.js";
import type { ChangedRuns, RepairedEntry, ResumeOptions } from "./runs.js";
import { type Duration, limit, now } from "./time.js";
import { checkPlain } from "./transport/envelopes.js";
import { hasReason, isTransient } from "./transport/status.js";

const AWAIT_MILLIS_MAX = 60_000;
// Lets the cluster report a finished run even if the timeout is 0.
const MARGIN_MILLIS = 2000;
const ENDED = [pb.TaskState.COMPLETED, pb.TaskState.CANCELLED, pb.TaskState.DEAD];

/** A recorded operation, with a kind such as "step" and a state such as "done". */
export interface HistoryEntry {
  key: string;
  kind: string;
  state: string;
  /** The stored JSON or reference. */
  result: string;
  failure: string;
  tries: number;
  childId: string;
  began: Date;
  ended?: Date;
  /** Whether a fork copies the entry. */
  reused: boolean;
}

/** A reference to a run. */
export class Handle<Out = unknown> {
  readonly #client: Client;
  readonly #returns?: Schema<Out>;
  /** @internal Keeps a check's `drive` from getting a question that the check settles. */
  hides?: (key: string) => boolean;

  constructor(
    client: Client,
    readonly id: string,
    returns?: Schema<Out>,
  ) {
    this.#client = client;
    this.#returns = returns;
  }

  /**
   * Waits through elections and outages. Throws `RunFailed` or `RunCancelled` if the run did not
   * complete. The run continues after a `TimeoutError`.
   */
  async result(options: { timeout?: Duration } = {}): Promise<Out> {
    checkOptions(options, ["timeout"]);
    const timeout = limit(options.timeout);
    const ending = this.#awaitEnd(now() + timeout);
    const task = (await Latch.of(ending).wait(timeout + MARGIN_MILLIS)) && (await ending);
    if (!task) throw this.#timedOut("has not ended");
    return this.outcome(task);
  }

  /** Whether the run has completed, failed or been cancelled. */
  async done(): Promise<boolean> {
    return ENDED.includes((await this.#latest()).state);
  }

  /** Buffers a signal until the run waits for it. Returns false if `id` is a duplicate. */
  async signal(name: string, payload?: unknown, options: { id?: string } = {}): Promise<boolean> {
    checkOptions(options, ["id"]);
    const signal = { name, payload: encode(payload, `signal '${name}'`), id: options.id };
    const result = await this.#send((taskId) => this.#transport.signals.add({ taskId, ...signal }));
    return !result.duplicate;
  }

  /** Cancels the run and its children. Returns false if it had already ended. */
  async cancel(): Promise<boolean> {
    try {
      await this.#send((taskId) => this.#transport.cancellations.add(taskId));
      return true;
    } catch (error) {
      if (error instanceof TaskFinished) return false;
      throw error;
    }
  }

  /** Holds the run after its calls in progress. Returns false if it is paused or has ended. */
  async pause(): Promise<boolean> {
    return isChanged(await this.#client.runs.pause({ id: (await this.#latest()).id }));
  }

  /** Continues a paused or failed run; see `Runs.resume`. Returns false if it was neither. */
  async resume(options: ResumeOptions = {}): Promise<boolean> {
    return isChanged(await this.#client.runs.resume({ id: (await this.#latest()).id }, options));
  }

  /** Lists what `resume` would run again and which failures it would keep. */
  async previewResume(options: ResumeOptions = {}): Promise<RepairedEntry[]> {
    return this.#client.runs.previewResume({ id: (await this.#latest()).id }, options);
  }

  /** Whether the run waits to be resumed. */
  async paused(): Promise<boolean> {
    return Object.hasOwn(await this.#latest(), "pause");
  }

  /** Streams the run's output from its start until the run ends. */
  async *follow(): AsyncGenerator<Output, void> {
    const reader = new OutputReader();
    const request = { fleet: this.#client.fleet, taskId: (await this.#latest()).id, fromSeq: 1 };
    for (;;) {
      try {
        const stream = await this.#transport.stream("ReadParts");
        stream.send(request, true);
        for await (const { parts, ended, lastSeq } of stream) {
          for (const part of parts) {
            request.fromSeq = part.seq + 1;
            yield* reader.accept(part);
          }
          if (ended && request.fromSeq > lastSeq) {
            yield* reader.finish();
            return;
          }
        }
      } catch (error) {
        if (!isTransient(error)) throw error;
      }
      await sleep(50);
    }
  }

  /** Returns the entries in the order in which they were first recorded. */
  async history(): Promise<HistoryEntry[]> {
    const pages = await this.#transport.allPages("GetRun", { taskId: (await this.#latest()).id });
    return pages.flatMap((page) => page.entries.map(historyEntry));
  }

  /** Returns the spending caps of the run's ancestors, followed by its own. */
  async caps(): Promise<CapUsage[]> {
    return this.#caps(await this.#latest());
  }

  /** Changes the limit of the run's nearest cap in this unit. Needs the admin role. */
  async setCap(unit: string, limit: number): Promise<void> {
    const { amount } = capMessage({ unit, limit });
    const taskId = (await this.#latest()).id;
    await this.#transport.call("PutBudget", { taskId, limit: { unit, amount } });
  }

  /** Waits until the run has asked the question with this key, or has any open question. */
  async question(key?: string, options: { timeout?: Duration } = {}): Promise<Question> {
    if (key !== undefined && typeof key !== "string")
      throw new TypeError("use question(key, options) or question(undefined, options)");
    checkOptions(options, ["timeout"]);
    const deadline = now() + limit(options.timeout);
    for (let pause = 10; ; pause = Math.min(2 * pause, 1000)) {
      const task = await this.#latest();
      const question = await this.#question(task, key);
      if (question) return question;
      if (ENDED.includes(task.state)) {
        await this.outcome(task);
        throw new TaskFinished(`run ${this.id} completed without asking`, "TASK_FINISHED");
      }
      const left = deadline - now();
      if (left <= 0) throw this.#timedOut(key ? `has not asked '${key}'` : "has asked nothing");
      await sleep(Math.min(pause, left));
    }
  }

  /** Answers a question. Pass the `Question` that was shown to approve only that call. */
  async answer(
    question: string | Question,
    answer: string | boolean,
    options: { by?: string; note?: string } = {},
  ): Promise<void> {
    checkOptions(options, ["by", "note"]);
    if (typeof question === "string") {
      const found = await this.#question(await this.#latest(), question);
      if (!found)
        throw new NotFound(
          `run ${this.id} has not asked '${question}'. Check the key, or wait for it with question()`,
          "NOT_FOUND",
        );
      question = found;
    }
    if (typeof answer === "boolean") answer = answer ? "yes" : "no";
    checkPlain(answer, "the answer");
    checkPlain(options.note, "the note");
    let permitsSha256 =
      question.permits && createHash("sha256").update(question.permits).digest("hex");
    const { envelopes } = this.#transport;
    envelopes.require(question.text);
    if (!question.choices.length) answer = envelopes.sealText(answer, question.id);
    if (question.permits && envelopes.codec) {
      // The cluster's hash is that of the envelope.
      const read = await this.#transport.call("GetQuestion", { questionId: question.id });
      if (read.question.asked.permits === question.permits) ({ permitsSha256 } = read.question);
    }
    await this.#transport.call("AnswerQuestion", {
      ...options,
      questionId: question.id,
      answer,
      permitsSha256,
    });
  }

  /** Records that an effect with an unknown outcome did happen, with this result. */
  async settle(key: string, value: unknown, { by = "" } = {}): Promise<void> {
    const result = encode(value, `the result of '${key}'`);
    await this.#settle({ key, by, result });
  }

  /** Records that an effect with an unknown outcome did not happen, so that it runs again. */
  async settleForRetry(key: string, { by = "" } = {}): Promise<void> {
    await this.#settle({ key, by, retry: true });
  }

  /** Returns the history, with `reused` set on the entries that `fork` would not repeat. */
  async previewFork(fromKey: string): Promise<HistoryEntry[]> {
    const pages = await this.#transport.allPages("PreviewFork", {
      taskId: (await this.#latest()).id,
      fromKey,
    });
    return pages.flatMap((page) => page.entries.map(historyEntry));
  }

  /** Starts a copy of an ended run. Effects from this key on happen a second time. */
  async fork(fromKey: string, options: { id?: string } = {}): Promise<Handle<Out>> {
    checkOptions(options, ["id"]);
    const { taskId } = await this.#transport.call("ForkRun", {
      taskId: (await this.#latest()).id,
      fromKey,
      newTaskId: options.id,
    });
    return new Handle(this.#client, taskId, this.#returns);
  }

  /** @internal */
  outcome(task: pb.Task): Out | Promise<Out> {
    if (task.state === pb.TaskState.COMPLETED)
      return decode(
        this.#transport.envelopes.open(task.result),
        this.#returns,
        `the result of run ${this.id}`,
      );
    if (task.state === pb.TaskState.CANCELLED) throw new RunCancelled(task.id);
    const last = task.failures.at(-1);
    this.#transport.envelopes.require(last?.message);
    throw new RunFailed(task.id, last ? last.message || last.cause : "");
  }

  get #transport() {
    return this.#client.transport;
  }

  async #awaitEnd(deadline: number): Promise<pb.Task | undefined> {
    for (let taskId = this.id; ;) {
      const waitMillis = Math.max(1, Math.min(AWAIT_MILLIS_MAX, deadline - now()));
      try {
        const { task } = await this.#transport.call(
          "AwaitTask",
          { taskId, waitMillis },
          waitMillis,
        );
        if (task.redrivenTo) {
          taskId = task.redrivenTo;
          continue;
        }
        if (ENDED.includes(task.state)) return task;
      } catch (error) {
        if (!isTransient(error) || !this.#transport.leader.reached) throw error;
        warn(`still waiting for run ${this.id}: ${describe(error)}`);
        await sleep(1000);
      }
      if (now() >= deadline) return undefined;
    }
  }

  /** A run's question is visible shortly before the run is suspended and can be settled. */
  async #settle(request: Init<pb.SettleEffectRequest>): Promise<unknown> {
    const subject = (await this.#latest()).id;
    for (const deadline = now() + MARGIN_MILLIS; ; await sleep(50)) {
      try {
        return await this.#transport.call("SettleEffect", { ...request, subject });
      } catch (error) {
        if (!hasReason(error, "IN_USE") || now() >= deadline) throw error;
      }
    }
  }

  async #latest(taskId = this.id): Promise<pb.Task> {
    const { task } = await this.#transport.call("GetTask", { taskId });
    return task.redrivenTo ? this.#latest(task.redrivenTo) : task;
  }

  async #send<T>(send: (taskId: string) => Promise<T>): Promise<T> {
    try {
      return await send(this.id);
    } catch (error) {
      const { id } = error instanceof TaskFinished ? await this.#latest() : this;
      if (id === this.id) throw error;
      return send(id);
    }
  }

  async #question(task: pb.Task, key?: string): Promise<Question | undefined> {
    // A read by key would omit the questions about effects with an unknown outcome.
    const pages = await this.#transport.allPages("GetRun", { taskId: task.id, resultBytesMax: 1 });
    const found = pages
      .flatMap((page) => page.entries)
      .filter((entry) => entry.kind === pb.EntryKind.QUESTION)
      .find((entry) =>
        key === undefined
          ? entry.state === pb.EffectState.WAITING && !this.hides?.(entry.key)
          : entry.key === key,
      );
    this.#transport.envelopes.require(found?.question.asked.text);
    if (found) return askedQuestion(found.key, found.question);
    return (await this.#caps(task))
      .flatMap((cap) => cap.question ?? [])
      .find((each) => key === undefined || each.key === key);
  }

  async #caps({ id: taskId, caps }: pb.Task): Promise<CapUsage[]> {
    if (!caps.length) return [];
    const request = { taskId, resultBytesMax: 1, page: { size: 1 } };
    const { run } = await this.#transport.call("GetRun", request);
    return Promise.all(
      run.caps.map(async ({ unit, limit, spent, reserved, cap: { taskId: runId, questionId } }) => {
        const usage = { unit, limit, spent, reserved, runId };
        if (!questionId) return usage;
        const { question } = await this.#transport.call("GetQuestion", { questionId });
        return { ...usage, question: askedQuestion(`cap:${unit}`, question) };
      }),
    );
  }

  #timedOut(what: string): TimeoutError {
    return new TimeoutError(
      `run ${this.id} ${what} yet. To see why, run: caxton task explain ${this.id} --fleet ${this.#client.fleet}`,
    );
  }
}

function askedQuestion(key: string, { id, debtor, asked }: pb.Question): Question {
  return { id, key, text: asked.text, choices: asked.choices, to: debtor, permits: asked.permits };
}

function isChanged({ changed, rejected }: ChangedRuns): boolean {
  const [error] = Object.values(rejected);
  if (error) throw error;
  return changed > 0;
}

function historyEntry(entry: pb.RecordedEffect): HistoryEntry {
  return {
    key: entry.key,
    kind: enumName(pb.EntryKind, entry.kind).toLowerCase(),
    state: enumName(pb.EffectState, entry.state).toLowerCase(),
    result: entry.result.toString(),
    failure: entry.failure,
    tries: entry.tries,
    childId: entry.childId,
    began: new Date(entry.begunWallMillis),
    ended: entry.endedWallMillis ? new Date(entry.endedWallMillis) : undefined,
    reused: entry.reused,
  };
}
