// Failed code waits for its steps, so that a resume need not repeat them. A step that has lost
// `Promise.race`, or that waits for the failed code, may never end, so that wait has a limit.
import { warn } from "../failures.js";
import { Latch } from "../latch.js";
import { pb } from "../protocol/index.js";
import { now } from "../time.js";
import { type Operation, outside } from "./scope.js";

const GRACE_MILLIS = 10_000;
/** For a step without a deadline. The clients of model providers wait as long. Tests lower it. */
export const patience = { millis: 600_000 };
const LOOK_MILLIS = 1000;

/** Returns a latch that is set when the step has ended, or is no longer worth waiting for. */
export function endedOrAbandoned(step: Operation, runId: string): Latch {
  return Latch.of(outside(() => watch(step, runId)));
}

/** Whether the step itself has lost a race of the handler, and has no operations inside it. */
export function hasLost({ scope, interest, inner }: Operation): boolean {
  return !scope.owner && Boolean(interest?.lost) && !inner?.used;
}

async function watch(step: Operation, runId: string): Promise<void> {
  const { scope } = step;
  const { history } = scope.invocation;
  let [lostAt, workedAt, seen] = [now(), now(), history.seen];
  while (!(await step.ended.wait(LOOK_MILLIS)) && !scope.closed) {
    if (!hasLost(step)) lostAt = now();
    if (now() - lostAt > Math.min(patience.millis, untilDeadline(step) + GRACE_MILLIS))
      return warn(
        `run ${runId} stops waiting for step '${step.key}', which has lost a race. A resume repeats it`,
      );
    if (history.seen !== seen || isWorking(step)) [workedAt, seen] = [now(), history.seen];
    if (now() - workedAt > patience.millis)
      return warn(
        `run ${runId} stops waiting for step '${step.key}', because the code that started it has failed. ` +
          "A retry repeats it. Give a slow step a timeout, and end a step's wait in a finally block",
      );
  }
}

function isWorking({ kind, isTimed, inner }: Operation): boolean {
  if (kind !== pb.EntryKind.STEP || isTimed) return true;
  return Boolean(inner?.used) && [...inner!.queue.open].some(isWorking);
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
