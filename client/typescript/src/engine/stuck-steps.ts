// A step that has lost `Promise.race`, or that waits for the code that started it, may never end.
// These waits for it therefore have a limit.
import { warn } from "../failures.js";
import { Latch } from "../latch.js";
import { pb } from "../protocol/index.js";
import { now } from "../time.js";
import { type Operation, outside } from "./scope.js";
import type { Host } from "./suspension.js";

const GRACE_MILLIS = 10_000;
/** For steps without a deadline. Tests lower them. */
export const patience = {
  /** The clients of model providers wait as long. */
  millis: 600_000,
  insertionMillis: 60_000,
};
const LOOK_MILLIS = 1000;

/** An inserted step holds back the other outcomes, which keeps the order of their branches. */
export async function limitInsertion(
  step: Operation,
  closed: Latch,
  advance: () => void,
): Promise<void> {
  await step.ended.wait(patience.insertionMillis, closed);
  if (step.ended.done || step.isTimed) return;
  step.isOverdue = true;
  advance();
}

/** Failed code waits for the returned latch, so that a resume need not repeat the step. */
export function endedOrAbandoned(step: Operation, runId: string, host: Host): Latch {
  return Latch.of(outside(() => watch(step, runId, host)));
}

/** Whether the step itself has lost a race of the handler, and has no operations inside it. */
export function hasLost({ scope, interest, inner }: Operation): boolean {
  return !scope.owner && Boolean(interest?.lost) && !inner?.used;
}

async function watch(step: Operation, runId: string, host: Host): Promise<void> {
  const { scope } = step;
  const { history } = scope.invocation;
  let [lostAt, workedAt, seen] = [now(), now(), history.seen];
  while (!(await step.ended.wait(LOOK_MILLIS)) && !scope.closed) {
    if (!hasLost(step)) lostAt = now();
    if (now() - lostAt > Math.min(patience.millis, untilDeadline(step) + GRACE_MILLIS))
      return warn(
        `run ${runId} stops waiting for step '${step.key}', which has lost a race. A resume repeats it`,
      );
    // A stopping worker has its own limit.
    if (history.seen !== seen || isWorking(step) || host.stopsAt < Infinity)
      [workedAt, seen] = [now(), history.seen];
    if (now() - workedAt > patience.millis)
      return warn(
        `run ${runId} stops waiting for step '${step.key}', because the code that started it has failed. ` +
          "A retry repeats it. Give a slow step a timeout, and let no step wait for the handler",
      );
  }
}

function isWorking({ kind, isTimed, inner }: Operation): boolean {
  // Between its tries, a step has no inner scope.
  if (kind !== pb.EntryKind.STEP || isTimed || !inner) return true;
  return inner.used && [...inner.queue.open].some(isWorking);
}

function untilDeadline({ scope, origin, interest }: Operation): number {
  if (interest?.lostTo !== "exit") return interest?.lostTo ? 0 : Infinity;
  // The end of the handler has cut its waits short, so any that began with the step may be its rival.
  const lengths = [...scope.queue.open]
    .filter((wait) => !wait.isLocal && wait.origin.turn === origin.turn)
    .map(({ key }) => scope.invocation.history.entries.get(key))
    .map((entry) =>
      entry?.dueWallMillis ? entry.dueWallMillis - entry.begunWallMillis : Infinity,
    );
  return lengths.length ? Math.max(...lengths) : Infinity;
}
