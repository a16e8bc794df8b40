// A failed handler waits for its steps, so that a resume need not repeat them. A step that has lost
// `Promise.race` may never end, so that wait has a limit.
import { warn } from "../failures.js";
import { Latch } from "../latch.js";
import { now } from "../time.js";
import { type Operation, outside } from "./scope.js";

const GRACE_MILLIS = 10_000;
/** For a step without a deadline. The clients of model providers wait as long. */
const PATIENCE_MILLIS = 600_000;
const LOOK_MILLIS = 1000;

/** Returns a latch that is set when the step has ended, or is no longer worth waiting for. */
export function endedOrAbandoned(step: Operation, runId: string): Latch {
  return Latch.of(outside(() => watch(step, runId)));
}

async function watch(step: Operation, runId: string): Promise<void> {
  const { scope, interest } = step;
  let lostAt = now();
  while (!(await step.ended.wait(LOOK_MILLIS)) && !scope.closed) {
    if (!interest?.lost || step.inner?.used) lostAt = now();
    if (now() - lostAt > Math.min(PATIENCE_MILLIS, untilDeadline(step) + GRACE_MILLIS))
      return warn(
        `run ${runId} stops waiting for step '${step.key}', which has lost a race. A resume repeats it`,
      );
  }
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
