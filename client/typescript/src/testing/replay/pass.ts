import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "../../client.js";
import type { Entry } from "../../engine/history.js";
import { Invocation, probes } from "../../engine/invocation.js";
import { RETRY } from "../../engine/keys.js";
import type { Operation } from "../../engine/scope.js";
import type { Host } from "../../engine/suspension.js";
import { TimeoutError } from "../../errors.js";
import { type Init, MessageType, pb } from "../../protocol/index.js";
import { Run } from "../../run/run.js";
import { now } from "../../time.js";
import type { QueueHandler } from "../../worker/slots.js";
import type { ExportedRun } from "./export.js";
import { never, ReplayLog } from "./log.js";

// No other run holds a lock here, so a branch is never far behind its recorded lag.
const PATIENCE_MILLIS = 150;
const POLL_MILLIS = 5;
const nothing = () => undefined;
const HOST: Host = {
  cacheSize: 0,
  isNotified: true,
  stopsAt: Infinity,
  isRestless: false,
  hasRoomForCall: true,
  expectsSlot: false,
  parked: nothing,
  wanted: nothing,
};

class OfflineClient extends Client {
  override get transport(): never {
    throw new Error("a replay has no cluster, so use run.client only in steps and effects");
  }
}

/** One call of a handler on the real engine, in which a call without an outcome never starts. */
export class Pass {
  readonly log: ReplayLog;
  readonly live: Invocation;
  readonly begun = new Map<string, Operation>();
  /** Undefined if the handler was still waiting. */
  outcome?: Buffer | Error;
  /** The operations that should have had an entry if the run had got that far. */
  unrecorded: Operation[] = [];
  readonly #recorded: Map<string, Entry>;

  constructor(
    private readonly run: ExportedRun,
    entries: Init<Entry>[],
  ) {
    const { task, summary } = run;
    this.log = new ReplayLog(entries, summary.outcomes);
    this.#recorded = new Map(this.log.entries);
    const grant = new MessageType<pb.Grant>("Grant").complete({
      ...task,
      taskId: task.id,
      runId: summary.runId || task.id,
      attempt: task.attempt || 1,
    });
    const { fleet } = this.log.transport.settings;
    probes.set(fleet, () => ({
      began: (each) => this.begun.set(each.key, each),
      effect: never,
      returned: nothing,
    }));
    this.live = new Invocation(this.log, grant, HOST);
    probes.delete(fleet);
    this.live.guard = never;
    // This keeps the run from suspending.
    this.live.scheduler.holds++;
  }

  async play(handler: QueueHandler, timeout: number): Promise<this> {
    const { live } = this;
    void live.run(() => {
      live.root.queue.limitPatience(PATIENCE_MILLIS);
      return handler(new Run(live, new OfflineClient()));
    });
    try {
      await this.#untilIdle(timeout);
      this.outcome = live.ended.value ?? live.outcome;
      this.unrecorded = [...this.begun.values()].filter((each) => this.#isUnrecorded(each));
    } finally {
      live.stop("the replay has ended");
      await live.unwound.wait(PATIENCE_MILLIS);
    }
    return this;
  }

  /** The recorded operations that the handler did not begin. */
  get unreached(): Entry[] {
    return this.#skipped().filter(
      ({ key, origin }) =>
        (origin.turn && !origin.scopeLength) || !owners(key).some((owner) => this.begun.has(owner)),
    );
  }

  /** The entries inside calls that have no outcome, whose code would run again. */
  get insideCalls(): Entry[] {
    return [...this.#recorded.values()].filter(
      ({ key, origin }) =>
        origin.scopeLength && owners(key).some((owner) => this.begun.get(owner)?.ready === false),
    );
  }

  #skipped(): Entry[] {
    return [...this.#recorded.values()].filter(({ key, kind, origin }) => {
      if (this.begun.has(key) || origin.repaired || key.includes(RETRY)) return false;
      if (origin.turn && !origin.scopeLength) return true;
      // The SDK's own values count as nested. An unfinished step has only the entries inside it.
      if (origin.scopeLength && kind === pb.EntryKind.VALUE) return false;
      return !owners(key).some((owner) => this.#recorded.has(owner));
    });
  }

  #isUnrecorded({ key, kind, racing, stopped, interest }: Operation): boolean {
    if (this.#recorded.has(key)) return false;
    if (kind === pb.EntryKind.VALUE) {
      // Only a version is a small number. Adding one is always safe.
      const result = this.log.writes.get(key)?.step?.result;
      return result !== undefined && !/^\d{1,8}$/.test(String(result));
    }
    if (kind !== pb.EntryKind.STEP) return true;
    // A step that lost a race or is in progress has no entry.
    const isInside = ({ key: other, origin }: Entry) =>
      other.startsWith(`${key}/`) && (origin.scopeLength > 0 || !origin.turn);
    return !(
      racing ||
      stopped.done ||
      interest?.lost ||
      [...this.#recorded.values()].some(isInside)
    );
  }

  async #untilIdle(timeout: number): Promise<void> {
    const { activity } = this.live.scheduler;
    const deadline = now() + timeout;
    // Counting polls keeps a stalled process from passing for an idle handler.
    for (let idle = 0; idle <= POLL_MILLIS || idle < this.#patience();) {
      if (now() > deadline)
        throw new TimeoutError(
          `the replayed handler did not end within ${timeout} ms. Check for code that waits outside steps and effects`,
        );
      const { turn } = activity;
      await sleep(POLL_MILLIS);
      idle = turn === activity.turn ? idle + POLL_MILLIS : 0;
    }
  }

  /** How long the handler may be idle and yet advance. */
  #patience(): number {
    const { root, scheduler, unwound, ended } = this.live;
    if (unwound.done || ended.done) return 0;
    const [missing] = this.unreached;
    if (scheduler.jobs.isBusy || now() < root.queue.deadline + 4 * POLL_MILLIS) return Infinity;
    if (!missing && !this.run.completed) return 0;
    // A plain timer after the last operation is not recorded.
    if (!root.waiters.size || (!missing && scheduler.timers.hasPending())) return Infinity;
    return PATIENCE_MILLIS + 1.5 * (missing?.origin.lagMillis ?? 0);
  }
}

/** The keys of the steps and effects that could enclose an entry. */
function owners(key: string): string[] {
  return Array.from(key.matchAll(/\//g), ({ index }) => key.slice(0, index));
}
