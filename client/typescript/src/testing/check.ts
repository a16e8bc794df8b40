import type { Client } from "../client.js";
import { encode } from "../codec.js";
import { probes } from "../engine/invocation.js";
import { kindName } from "../engine/keys.js";
import { asError, warn } from "../failures.js";
import { Handle } from "../handle.js";
import { Latch } from "../latch.js";
import { checkOptions } from "../options.js";
import { pb } from "../protocol/index.js";
import { type Duration, millis, now } from "../time.js";
import { hasReason } from "../transport/status.js";
import { isResting, millisToSkip, openEntries } from "./skipping.js";
import { type Interruption, INTERRUPTIONS, Trial } from "./trial.js";

const STATES = "agents/";
const LOOK_MILLIS = 10;
const PAUSE_LOOK_MILLIS = 500;
// How long `drive` has for a signal or an answer before time is skipped. `question()` polls.
const DRIVE_MILLIS = 2000;
const REPEATED_STEP =
  "the step ran twice. If it changes another system, make it an effect. If only your fake cannot answer twice, set repeatSteps to false. Cause: ";

export interface CheckOptions<Out> {
  /** Resets your fakes before each run. */
  setup?: () => unknown;
  /** Sends the signals and answers that a run needs. */
  drive?: (handle: Handle<Out>) => unknown;
  /** Throws, or returns false, if a run's result or your fakes are wrong. */
  invariant?: (result: Out) => unknown;
  /** Limits each run in real time. The default is 30 seconds. */
  timeout?: Duration;
  /** Set this to false if a fake cannot answer a step twice. */
  repeatSteps?: boolean;
}

/** A handler behaved differently after an interruption, or its run did not complete. */
export class CheckFailed extends Error {
  override name = "CheckFailed";
}

/** @internal Runs a function once without an interruption, and then once for each point. */
export class Check<Out> {
  constructor(
    private readonly client: Client,
    private readonly submit: () => Promise<Handle<Out>>,
    /** Returns the server's time. It first waits for busy workers. */
    private readonly advance: (millis: number) => Promise<number>,
    private readonly options: CheckOptions<Out>,
  ) {
    checkOptions(options, ["setup", "drive", "invariant", "timeout", "repeatSteps"]);
  }

  async run(): Promise<void> {
    const { documents, fleet } = this.client;
    if (probes.has(fleet)) throw new Error("this fleet is already being checked; await each check");
    const first = new Trial();
    probes.set(fleet, first.probe);
    try {
      const states: { key: string; value: Buffer }[] = [];
      for await (const { key, data } of documents.scan(STATES)) states.push({ key, value: data });
      await this.#try(first);
      const losers = first.unfinishedLosers();
      const keyed = [...first.tasks.values()].some(({ live }) => live.commit);
      const interrupt = async (kind: Interruption, target?: string) => {
        if (keyed) await this.#restore(states);
        const trial = new Trial(kind, target);
        trial.losers = losers;
        await this.#try(trial);
        return trial.interruptions > 0;
      };
      const interruptEach = async (kind: Interruption) => {
        for (const names of first.points[kind].values()) {
          let found = false;
          for (const name of names) found ||= await interrupt(kind, name);
          if (!found)
            warn(
              `the check could not interrupt ${names[0]!.replace(/ #\d+$/, "")}, because later runs did not reach it. Reset your fakes in setup`,
            );
        }
      };
      for (const kind of INTERRUPTIONS) await interruptEach(kind);
      if (this.options.repeatSteps === false || !first.points.result.size) return;
      // One run repeats all steps. Separate runs are needed only to name the faulty one.
      await interrupt("result").catch(async (error: unknown) => {
        await interruptEach("result");
        throw error;
      });
    } finally {
      probes.delete(fleet);
    }
  }

  async #restore(states: { key: string; value: Buffer }[]): Promise<void> {
    await this.client.documents.deletePrefix(STATES);
    for (const state of states)
      await this.client.transport.call("WriteDocuments", { writes: [state] });
  }

  async #try(trial: Trial): Promise<void> {
    const timeout = millis(this.options.timeout ?? "30s");
    const over = new Latch();
    trial.replaysUntil = now() + timeout / 2;
    probes.delete(this.client.fleet);
    const work = this.#execute(trial, over, timeout);
    try {
      const finished = await Latch.of(work).wait(timeout, trial.diverged);
      if (trial.diverged.value) throw trial.diverged.value;
      if (!finished) {
        await this.#rejectPaused(trial);
        throw new Error(`the run did not finish within ${timeout} ms. ${explain(trial)}`);
      }
      await work;
    } catch (cause) {
      const [lost] = trial.lost;
      const twice = lost?.repeated ? `'${lost.key}' was called twice, and ` : "";
      const advice = trial.kind === "result" ? REPEATED_STEP : "";
      throw new CheckFailed(`${trial.description}: ${advice}${twice}${asError(cause).message}`, {
        cause,
      });
    } finally {
      over.set();
      // A task that is left over must not act during the next run.
      for (const [id, { live }] of trial.tasks)
        if (!live.root.closed || live.ended.done) await new Handle(this.client, id).cancel();
    }
  }

  async #execute(trial: Trial, over: Latch, timeout: number): Promise<void> {
    const { setup, drive, invariant } = this.options;
    await setup?.();
    probes.set(this.client.fleet, trial.probe);
    const handle = await this.submit();
    handle.hides = (key) => trial.lost.some((lost) => key.startsWith(`${lost.key}/unknown-`));
    const driving = Promise.resolve(drive?.(handle));
    const ending = handle.result({ timeout: 2 * timeout });
    const assisting = this.#assist(trial, Latch.of(driving), Latch.of(ending), over);
    const [result] = await Promise.all([ending, driving, assisting]);
    const entries = [...trial.tasks.values()].flatMap(({ live }) => [
      ...live.history.entries.values(),
    ]);
    // Children that the run did not wait for also count, up to their first long wait.
    if (
      entries.some(
        ({ kind, state }) => kind === pb.EntryKind.CHILD && state === pb.EffectState.WAITING,
      )
    )
      await this.advance(1000);
    try {
      if ((await invariant?.(result)) === false) throw new Error("it returned false");
    } catch (cause) {
      throw new Error(`the invariant failed: ${asError(cause).message}`, { cause });
    }
    if (!invariant && trial.lost[0]?.repeated && !trial.lost[0].readKey)
      throw new Error(
        "it does not use call.idempotencyKey. Send the key, or set lookUp or holdFor. If a repeat is harmless, give the check an invariant",
      );
  }

  /** Answers the question about a lost response, and skips time while all tasks wait. */
  async #assist(trial: Trial, driven: Latch, ended: Latch, over: Latch): Promise<void> {
    const invocations = () => [...trial.tasks.values()].map(({ live }) => live);
    const state = () =>
      invocations().every(isResting) &&
      invocations()
        .map(({ grant }) => grant.fence)
        .join();
    let nextPauseLook = now() + PAUSE_LOOK_MILLIS;
    for (let last, since = 0; !(await ended.wait(LOOK_MILLIS, over)) && !over.done;) {
      if (driven.done && now() > nextPauseLook) {
        nextPauseLook = now() + PAUSE_LOOK_MILLIS;
        await this.#rejectPaused(trial);
      }
      const resting = state();
      const answered = await Promise.all(trial.lost.map((lost) => this.#answer(trial, lost)));
      if (answered.includes(true)) continue;
      if (resting === false || resting !== last) {
        [last, since] = [resting, now()];
        continue;
      }
      const listens = invocations()
        .flatMap(openEntries)
        .some(({ kind }) => kind === pb.EntryKind.SIGNAL || kind === pb.EntryKind.QUESTION);
      if (listens && !driven.done && now() < since + DRIVE_MILLIS) continue;
      const wallMillis = await this.advance(0);
      if (state() === resting && !ended.done)
        await this.advance(millisToSkip(invocations(), wallMillis));
    }
  }

  /** Nobody will resume a run or child that has paused instead of failing. */
  async #rejectPaused(trial: Trial): Promise<void> {
    const { tasks } = await this.client.transport.call("ListTasks", {
      filter: { pausedOnly: true },
    });
    for (const { id, queue, failures } of tasks)
      if (trial.tasks.has(id) && failures.length)
        throw new Error(`'${queue}' paused on a failure: ${failures.at(-1)?.message}`);
  }

  async #answer({ tasks }: Trial, lost: Trial["lost"][number]): Promise<boolean> {
    const live = tasks.get(lost.taskId)?.live;
    const entry = live?.history.entries.get(lost.key);
    // Unlike an answer's note, a settlement has room for any result, but it needs a suspended run.
    if (entry?.state !== pb.EffectState.UNKNOWN || !live || !isResting(live)) return false;
    if (lost.settled || !live.budgetLines?.has(`${lost.key}/unknown-${entry.tries}`)) return false;
    try {
      const result = encode(lost.result, `the result of '${lost.key}'`, false);
      await this.client.transport.call("SettleEffect", {
        subject: lost.taskId,
        key: lost.key,
        by: "check",
        result,
      });
      lost.settled = true;
    } catch (error) {
      if (!hasReason(error, "IN_USE")) throw error;
    }
    return true;
  }
}

function explain({ tasks }: Trial): string {
  const waits = [...tasks.values()].flatMap(({ live }) =>
    [...openEntries(live), ...live.root.running].map(
      ({ kind, key }) => `${kindName(kind)} '${key}'`,
    ),
  );
  return waits.length
    ? `It waits for ${[...new Set(waits)].join(", ")}. Send signals and answers in drive, and serve every child`
    : "It waits for no operation. Check that the app defines the function, and that the handler, setup, drive and invariant return";
}
