import type { Client } from "./client.js";
import { NotFound } from "./errors.js";
import type { DurableFunction } from "./function.js";
import { checkOptions } from "./options.js";
import { pb, type Init } from "./protocol/index.js";
import { millis, type Duration } from "./time.js";

/** A schedule needs exactly one of `cron`, `every` and `at`. */
export interface ScheduleOptions {
  cron?: string;
  /** The time zone of `cron`. The default is UTC. */
  zone?: string;
  every?: Duration;
  /** The time from which `every` is counted. The default is the start of 1970. */
  anchor?: Date;
  at?: Date;
  /** What happens while the previous task is unfinished. The default is "skip". */
  overlap?: "skip" | "allow" | "buffer_one";
  /** Which missed times are made up for. The default is "skip". */
  catchUp?: "skip" | "one" | "all";
  catchUpMax?: number;
  lateAfter?: Duration;
  until?: Date;
  runsMax?: number;
  /** The revision that the schedule must have. 0 only creates a schedule. */
  ifRevision?: number;
}

/** A schedule's definition and totals. */
export interface Schedule {
  id: string;
  queue: string;
  cron?: string;
  zone?: string;
  /** The interval in milliseconds. */
  every?: number;
  at?: Date;
  state: "active" | "paused" | "ended";
  note: string;
  nextTime?: Date;
  lastTaskId: string;
  submitted: number;
  triggered: number;
  missed: number;
  overlapped: number;
  rejected: number;
  revision: number;
}

const TIMES = ["cron", "zone", "every", "anchor", "at", "until"] as const;
const POLICIES = [
  "overlap",
  "catchUp",
  "catchUpMax",
  "lateAfter",
  "runsMax",
  "ifRevision",
] as const;
const OVERLAP = {
  skip: pb.Overlap.SKIP,
  allow: pb.Overlap.ALLOW,
  buffer_one: pb.Overlap.BUFFER_ONE,
};
const CATCH_UP = { skip: pb.CatchUp.SKIP, one: pb.CatchUp.ONE, all: pb.CatchUp.ALL };

/** The schedules of a fleet. Each scheduled time submits at most one task. */
export class Schedules {
  readonly #client: Client;

  /** @internal */
  constructor(client: Client) {
    this.#client = client;
  }

  /** Creates a schedule that calls `target` with `input`, or replaces and restarts it. */
  async put<In, Out>(
    id: string,
    target: DurableFunction<In, Out>,
    input: NoInfer<In>,
    options: ScheduleOptions,
  ): Promise<Schedule> {
    if (typeof target.newTask !== "function" || !options) {
      throw new TypeError("put takes an id, a durable function, its input and the options");
    }
    checkOptions(options, [...TIMES, ...POLICIES]);
    const schedule = {
      id,
      spec: toSpec(options),
      // The scheduled tasks are not part of the caller's trace.
      task: { ...target.newTask(input), traceparent: "", tracestate: "" },
      overlap: choose("overlap", OVERLAP, options.overlap),
      catchUp: choose("catchUp", CATCH_UP, options.catchUp),
      catchUpMax: options.catchUpMax,
      lateAfterMillis: millis(options.lateAfter),
      untilWallMillis: wallMillis("until", options.until),
      runsMax: options.runsMax,
    };
    const request = { schedule, expectedRevision: options.ifRevision };
    return toSchedule(await this.#client.transport.call("PutSchedule", request));
  }

  async get(id: string): Promise<Schedule | undefined> {
    return this.#client.transport
      .call("GetSchedule", { scheduleId: id })
      .then(toSchedule, ignoreNotFound);
  }

  /** Returns the schedules whose ids have the prefix, sorted by id. */
  async list(prefix = ""): Promise<Schedule[]> {
    const pages = await this.#client.transport.allPages("ListSchedules", { idPrefix: prefix });
    return pages.flatMap((page) => page.schedules).map((schedule) => toSchedule({ schedule }));
  }

  async pause(id: string, note = ""): Promise<Schedule> {
    return toSchedule(await this.#client.transport.call("PauseSchedule", { scheduleId: id, note }));
  }

  /** Resumes a schedule, and applies its `catchUp` policy to the missed times. */
  async resume(id: string): Promise<Schedule> {
    return toSchedule(await this.#client.transport.call("ResumeSchedule", { scheduleId: id }));
  }

  /** Submits the task now, even while paused. Returns its id, for the function's `handle`. */
  async trigger(id: string): Promise<string> {
    return (await this.#client.transport.call("TriggerSchedule", { scheduleId: id })).taskId;
  }

  /** Returns whether the schedule existed. The tasks that it submitted are kept. */
  async delete(id: string): Promise<boolean> {
    const deletion = this.#client.transport.call("DeleteSchedule", { scheduleId: id });
    return (await deletion.catch(ignoreNotFound)) !== undefined;
  }
}

function ignoreNotFound(error: unknown): undefined {
  if (error instanceof NotFound) return undefined;
  throw error;
}

function choose<T>(option: string, choices: Record<string, T>, name = "skip"): T | undefined {
  if (Object.hasOwn(choices, name)) return choices[name];
  throw new TypeError(
    `${option} is '${name}', but must be one of ${Object.keys(choices).join(", ")}`,
  );
}

function wallMillis(option: string, time: Date | undefined): number {
  if (time === undefined) return 0;
  if (time instanceof Date && time.getTime() >= 0) return time.getTime();
  throw new TypeError(`${option} must be a valid Date in 1970 or later`);
}

function toSpec({ cron, zone, every, anchor, at }: ScheduleOptions): Init<pb.ScheduleSpec> {
  if ([cron, every, at].filter((when) => when !== undefined).length !== 1) {
    throw new TypeError("a schedule needs exactly one of cron, every and at");
  }
  if ((zone && cron === undefined) || (anchor && every === undefined)) {
    throw new TypeError("zone applies only to cron, and anchor applies only to every");
  }
  if (cron !== undefined) return { cron: { expression: cron, zone } };
  if (at !== undefined) return { at: { wallMillis: wallMillis("at", at) } };
  return { every: { everyMillis: millis(every), anchorWallMillis: wallMillis("anchor", anchor) } };
}

function toSchedule({ schedule }: { schedule: pb.Schedule }): Schedule {
  const { cron, every, at } = schedule.spec;
  return {
    id: schedule.id,
    queue: schedule.task.queue,
    cron: cron.expression || undefined,
    zone: cron.zone || undefined,
    every: every.everyMillis || undefined,
    at: at.wallMillis ? new Date(at.wallMillis) : undefined,
    state: pb.ScheduleState[schedule.state].toLowerCase() as Schedule["state"],
    note: schedule.note,
    nextTime: schedule.nextInstant ? new Date(schedule.nextInstant) : undefined,
    lastTaskId: schedule.lastTaskId,
    submitted: schedule.submittedTotal,
    triggered: schedule.triggeredTotal,
    missed: schedule.missedTotal,
    overlapped: schedule.overlappedTotal,
    rejected: schedule.refusedTotal,
    revision: schedule.revision,
  };
}
