// The conditions that select runs, and what a list shows of each.
import { checkOptions } from "./options.js";
import { enumName, type Init, pb } from "./protocol/index.js";
import { type Duration, millis } from "./time.js";

const CONDITIONS = [
  "id",
  "queue",
  "prefix",
  "labels",
  "version",
  "paused",
  "state",
  "since",
  "until",
  "endedSince",
  "parent",
  "root",
  "rootLabels",
  "waitsFor",
];
const STATES = ["pending", "running", "completed", "compensating", "dead", "cancelled"] as const;

type State = (typeof STATES)[number];
type Labels = Readonly<Record<string, string>>;

/** All given conditions must match. A duration means that long ago. */
export interface RunFilter {
  id?: string;
  queue?: string;
  /** The beginning of the id. */
  prefix?: string;
  labels?: Labels;
  version?: string;
  paused?: true;
  state?: State | readonly State[];
  since?: Date | Exclude<Duration, number>;
  until?: RunFilter["since"];
  endedSince?: RunFilter["since"];
  parent?: string;
  root?: string;
  rootLabels?: Labels;
  waitsFor?: string;
}

/** Absent texts are empty. */
export interface RunSummary {
  id: string;
  queue: string;
  state: State;
  labels: Labels;
  submitted: Date;
  ended?: Date;
  parent: string;
  root: string;
  waitsFor: string;
  /** The message of the last failed attempt. */
  failure: string;
}

export function summary(task: pb.Task): RunSummary {
  return {
    id: task.id,
    queue: task.queue,
    state: enumName(pb.TaskState, task.state).toLowerCase() as State,
    labels: Object.fromEntries(task.labels.map(({ key, value }) => [key, value])),
    submitted: new Date(task.submittedWallMillis),
    ended: task.finishedWallMillis ? new Date(task.finishedWallMillis) : undefined,
    parent: task.lineage.parentTaskId,
    root: task.lineage.rootTaskId,
    waitsFor: task.finishedTick ? "" : task.waitsFor,
    failure: task.failures.at(-1)?.message ?? "",
  };
}

export function selection(filter: RunFilter, required = true): Init<pb.TaskFilter> {
  checkOptions(filter, CONDITIONS);
  if (required && !Object.keys(filter).length)
    throw new TypeError(`the filter must have one or more of ${CONDITIONS.join(", ")}`);
  for (const [name, value] of Object.entries(filter) as [string, unknown][]) {
    if (
      !value ||
      (typeof value === "object" && !(value instanceof Date) && !Object.keys(value).length)
    )
      throw new TypeError(
        `${name} is ${JSON.stringify(value)}, which would select all runs; omit it instead`,
      );
  }
  return {
    taskId: filter.id,
    queue: filter.queue,
    idPrefix: filter.prefix,
    labels: pairs(filter.labels),
    version: filter.version,
    pausedOnly: filter.paused,
    states: [filter.state ?? []].flat().map(stateNumber),
    sinceWallMillis: past("since", filter.since),
    untilWallMillis: past("until", filter.until),
    endedSinceWallMillis: past("endedSince", filter.endedSince),
    parentTaskId: filter.parent,
    rootTaskId: filter.root,
    rootLabels: pairs(filter.rootLabels),
    waitsFor: filter.waitsFor,
  };
}

const pairs = (labels: Labels = {}) =>
  Object.entries(labels).map(([key, value]) => ({ key, value }));

function stateNumber(state: State) {
  if (!STATES.includes(state))
    throw new TypeError(`state is '${state}', but must be among ${STATES.join(", ")}`);
  return pb.TaskState[state.toUpperCase() as Uppercase<State>];
}

/** A number is rejected, because it could be a time or a duration. */
function past(name: string, time: RunFilter["since"]): number | undefined {
  if (time === undefined) return undefined;
  if (typeof time === "string") return Math.max(1, Date.now() - millis(time));
  if (time instanceof Date && !Number.isNaN(time.getTime())) return Math.max(1, time.getTime());
  throw new TypeError(`${name} is ${String(time)}, but must be a Date or a duration such as "1h"`);
}
