import type { EffectCall } from "../engine/effect-call.js";
import type { Invocation, Probe } from "../engine/invocation.js";
import type { Operation } from "../engine/scope.js";
import { EffectUnknown, FinalFailure, HandlerExit, RetryAfter } from "../errors.js";
import { describe } from "../failures.js";
import { Latch } from "../latch.js";
import { pb } from "../protocol/index.js";
import { now } from "../time.js";
import { Passes } from "./passes.js";

// A fair random branch survives this many replays once in a million checks. Slow handlers get fewer.
const FINAL_REPLAYS = 20;

export const INTERRUPTIONS = ["end", "entry", "response"] as const;
export type Interruption = (typeof INTERRUPTIONS)[number] | "result";

/** Watches one run of a check, with its children, and interrupts it at one point. */
export class Trial {
  /**
   * The names of each point that the run has passed, by which another run finds it again. Keys can
   * be random and concurrent calls end in any order, so the best name comes first.
   */
  readonly points: Record<Interruption, Map<string, string[]>> = {
    end: new Map(),
    entry: new Map(),
    response: new Map(),
    result: new Map(),
  };
  /** The latest invocation of each task. */
  readonly tasks = new Map<string, { live: Invocation; passes: Passes }>();
  readonly diverged = new Latch<Error>();
  description = "without an interruption";
  /** The effects whose responses were lost. */
  readonly lost: {
    taskId: string;
    idempotencyKey: string;
    key: string;
    result: unknown;
    readKey: boolean;
    repeated: boolean;
    settled?: boolean;
  }[] = [];
  #crashed?: Invocation;
  interruptions = 0;
  /** The keys of the steps that never ended in the run without an interruption. */
  losers = new Set<string>();
  /** A plain timer that no operation follows has no record, so each final replay waits for it. */
  replaysUntil = Infinity;
  readonly #steps = new Map<string, Operation>();
  /** The order in which the operations of each task began. */
  readonly #positions = new Map<string, Map<string, number>>();
  /** How often each task has continued as new. */
  readonly #generations = new Map<string, number>();
  readonly #twins = new Map<string, number>();

  /** Without a target, the run is interrupted once at every point of the kind. */
  constructor(
    readonly kind?: Interruption,
    private readonly target?: string,
  ) {}

  readonly probe = (live: Invocation): Probe => {
    const { taskId, queue } = live.grant;
    const earlier = this.tasks.get(taskId);
    const continued = earlier?.live.continuation && earlier.live.history.runId !== live.grant.runId;
    if (continued) this.#generations.set(taskId, (this.#generations.get(taskId) ?? 0) + 1);
    // A resume retries failures, so the handler may then take another path.
    const repaired = earlier?.passes.failed && live.grant.attempt === 1;
    const passes = earlier && !continued && !repaired ? earlier.passes : new Passes();
    const report = (difference?: string) => {
      if (!difference) return;
      const error = new FinalFailure(
        `a replay of '${queue}' ${difference}. Record random values, times and I/O in steps, ` +
          "and change the handler's variables and state only outside steps and effects",
      );
      this.diverged.set(error);
      live.scheduler.fail(error);
    };
    passes.start();
    this.tasks.set(taskId, { live, passes });
    live.scheduler.beforeDelivery = (operation) => {
      const { key, scope } = operation;
      if (!isInEffect(operation) && this.#reach("entry", live, key, `a replay after '${key}'`))
        live.fail(this.#interrupt(live), scope);
    };
    const steps = new Set<string>();
    this.#loseResults(live, steps);
    return {
      began: (operation, item) => {
        this.#position(taskId, operation.key);
        if (operation.kind === pb.EntryKind.STEP && !isInEffect(operation))
          steps.add(operation.key);
        if (operation.kind === pb.EntryKind.STEP) this.#steps.set(operation.key, operation);
        if (!operation.scope.owner) report(passes.began(operation, item));
      },
      effect: (key, body, call) => this.#effect(live, key, body, call),
      returned: (outcome) => {
        if (outcome instanceof Error && !((outcome as unknown) instanceof FinalFailure)) {
          // This may be the last attempt, after which a resume retries the recorded failures.
          passes.failed =
            !(outcome instanceof RetryAfter || outcome instanceof HandlerExit) &&
            [...live.history.entries.values()].some(({ failure }) => failure);
          return;
        }
        const state = live.commit?.documents?.[0]?.value;
        const result =
          outcome instanceof Error
            ? `threw ${describe(outcome)}`
            : `returned ${String(outcome) || "nothing"}`;
        report(passes.returned(state ? `${result} and stored ${String(state)}` : result));
        const last = [...live.root.queue.begun].at(-1);
        // A handler without operations has nothing to replay, and may do its I/O directly.
        if (last && this.#reach("end", live, last, `a replay after the last entry '${last}'`))
          live.scheduler.fail(retry());
        else passes.failed = outcome instanceof Error;
      },
    };
  };

  unfinishedLosers(): Set<string> {
    const lost = [...this.#steps.values()].filter(({ ready, scope }) => !ready && !scope.owner);
    return new Set(lost.map(({ key }) => key));
  }

  /** An attempt waits for its steps, but the handler's timeouts no longer limit them. */
  #interrupt({ root }: Invocation): RetryAfter {
    for (const each of root.running) {
      if (!this.losers.has(each.key)) continue;
      each.stop();
      each.inner?.close(new HandlerExit("the check has interrupted the step"));
      // Its code may ignore the signal.
      root.running.delete(each);
    }
    return retry();
  }

  #loseResults(live: Invocation, steps: Set<string>): void {
    const send = live.journal.send.bind(live.journal);
    live.journal.send = (item, ...rest) => {
      const succeeded = item.step && !item.step.failure && steps.has(item.key ?? "");
      return succeeded &&
        this.#reach("result", live, item.key!, `a lost result of step '${item.key}'`)
        ? Promise.reject(this.#interrupt(live))
        : send(item, ...rest);
    };
  }

  async #effect(
    live: Invocation,
    key: string,
    body: (call: EffectCall) => unknown,
    call: EffectCall,
  ): Promise<unknown> {
    const { taskId } = live.grant;
    const { idempotencyKey } = call;
    let readKey = false;
    const get = () => {
      readKey = true;
      return idempotencyKey;
    };
    for (const lost of this.lost) lost.repeated ||= lost.idempotencyKey === idempotencyKey;
    // Only a crash loses the changes of an agent's tool, and with them those that build on them.
    const changes = `${key}/changes-${call.number}`;
    const effect = live.scheduler.operations.get(key)!;
    let result;
    try {
      result = await body(Object.defineProperty(call, "idempotencyKey", { get }));
    } catch (error) {
      const isHeld = [effect, ...ownersOf(effect)].some(({ held }) => held);
      if (this.#crashed !== live || isHeld || !live.history.entries.has(changes)) throw error;
      effect.stopped.set();
      throw Object.assign(retry(), { cause: new EffectUnknown() });
    }
    const changedData = live.history.entries.has(changes);
    // A crash would leave the enclosing effect without a true result to answer a question with.
    if (changedData && ownersOf(effect).some(({ held }) => held)) return result;
    const chosen = this.#reach("response", live, key, `a lost response of effect '${key}'`);
    if (!chosen && !(changedData && this.#crashed === live)) return result;
    this.lost.push({ taskId, idempotencyKey, key, result, readKey, repeated: false });
    if (changedData) {
      (this.#crashed = live).fail(retry(), effect.scope);
      effect.stopped.set();
    }
    throw Object.assign(retry(), { cause: new EffectUnknown() });
  }

  #position(taskId: string, key: string): number {
    const own = this.#positions.get(taskId) ?? new Map<string, number>();
    this.#positions.set(taskId, own);
    if (!own.has(key)) own.set(key, own.size);
    return own.get(key)!;
  }

  /** The way from the checked run to this operation, by keys and by positions. */
  #paths({ taskId, queue }: Invocation["grant"], key: string): string[] {
    let origin = [queue, queue];
    for (const [id, { live }] of this.tasks) {
      if (id === taskId) break;
      for (const [start, { childId }] of live.history.entries)
        if (childId === taskId) origin = this.#paths(live.grant, start);
    }
    return [`${origin[0]} '${key}'`, `${origin[1]} ${this.#position(taskId, key)}`];
  }

  /** Returns whether to interrupt the run here. */
  #reach(kind: Interruption, { grant }: Invocation, key: string, text: string): boolean {
    const points = this.points[kind];
    const point = `${grant.taskId} ${this.#generations.get(grant.taskId) ?? 0} ${key}`;
    const first = !points.has(point);
    if (first) {
      const names = this.#paths(grant, key).map((path) => {
        const twin = this.#twins.get(kind + path) ?? 0;
        this.#twins.set(kind + path, twin + 1);
        return `${path} #${twin}`;
      });
      points.set(point, [...names, String(points.size)]);
    }
    if (kind !== this.kind || (this.target && !points.get(point)!.includes(this.target)))
      return false;
    this.description = `with ${text} in '${grant.queue}'`;
    this.interruptions++;
    if (kind !== "end") return first;
    return (
      this.interruptions === 1 || (this.interruptions <= FINAL_REPLAYS && now() < this.replaysUntil)
    );
  }
}

function retry(): RetryAfter {
  return new RetryAfter(0, "interrupted by a check", { charged: false });
}

/** An interruption there would leave the effect without a true result to answer a question with. */
function isInEffect(operation: Operation): boolean {
  return ownersOf(operation).some(({ kind }) => kind === pb.EntryKind.EFFECT);
}

function ownersOf({ scope: { owner } }: Operation): Operation[] {
  return owner ? [owner, ...ownersOf(owner)] : [];
}
