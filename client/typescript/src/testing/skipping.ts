import type { Invocation } from "../engine/invocation.js";
import { FinalFailure, HandlerExit, LeaseLost } from "../errors.js";
import { pb } from "../protocol/index.js";

const BACKOFF_STEP_MILLIS = 10_000;

/** Whether the invocation's task has nothing to do until an outcome or a timer wakes it. */
export function isResting({ root, journal, scheduler }: Invocation): boolean {
  return root.closed || !(journal.held.done || scheduler.exchange.inFlight);
}

/** Returns the entries without an outcome of a run that has not completed. */
export function openEntries({ root, ended, history }: Invocation): pb.RecordedEffect[] {
  if (root.closed && !ended.done) return [];
  return [...history.entries.values()].filter(
    ({ state }) => state !== pb.EffectState.DONE && state !== pb.EffectState.FAILED,
  );
}

/** Returns how far the clock can advance without passing a timer that is not known yet. */
export function millisToSkip(invocations: Invocation[], wallMillis: number): number {
  const waits = invocations
    .flatMap(openEntries)
    .map(
      (entry) =>
        (entry.dueWallMillis || entry.begunWallMillis + entry.question.asked.withinMillis) -
        wallMillis,
    )
    .filter((millis) => millis > 0);
  // The backoff of an attempt and the delay of a task have no entry.
  const backsOff = invocations.some(({ ended, outcome }) => {
    const reason = ended.value ?? outcome;
    return (
      reason instanceof Error &&
      ![FinalFailure, HandlerExit, LeaseLost].some((kind) => reason instanceof kind)
    );
  });
  if (backsOff || !waits.length) waits.push(BACKOFF_STEP_MILLIS);
  return Math.min(...waits);
}
