// Decides on what terms an idle run is suspended.
import type { Init, pb } from "../protocol/index.js";
import { now } from "../time.js";
import type { History } from "./history.js";
import type { Scope } from "./scope.js";

const CENTURY_MILLIS = 100 * 365 * 86_400_000;
// Any branch may be behind a limiter, which JavaScript does not reveal.
const PROVISIONAL_MILLIS = 600_000;
const RECHECK_MILLIS_MIN = 10_000;
const REASON_CHARACTERS_MAX = 240;
const RECHECKS_REMEMBERED = 1000;

const rechecks: string[] = [];

/** A wait that only the worker knows. */
export interface Pause {
  reason: string;
  end: number;
}

/** What a suspended handler has beyond its history. */
export enum Pin {
  NOTHING,
  /** A branch waits for something that is not recorded. */
  BRANCH,
  /** A step or effect is in progress, and an eviction would repeat it. */
  CALL,
}

/** What the worker offers an invocation. */
export interface Host {
  /** Undefined if the worker is stopping. */
  readonly cacheSize: number | undefined;
  /** Whether the cluster can report changes of the run. */
  readonly isNotified: boolean;
  /** The end of a stopping worker's grace period, or Infinity. */
  readonly stopsAt: number;
  /** Whether an earlier invocation of this run advanced after it was unwound. */
  readonly isRestless: boolean;
  /** If not, a run with a call in progress keeps its grant, which slows the intake. */
  readonly hasRoomForCall: boolean;
  /** Whether the run will probably find a free slot after a short wait. */
  readonly expectsSlot: boolean;
  /** The run is suspended. */
  parked(cached: boolean): void;
  /** The suspended handler needs a grant again. */
  wanted(): void;
}

export function hasRunningCode(root: Scope): boolean {
  return [...root.running].some(
    (operation) => operation.inner || operation.racing || !operation.isIdle(true),
  );
}

/** When to replay an unwound handler that could have advanced. It doubles without progress. */
export function recheckMillis(history: History): number {
  // The count matters if the cluster's clock is ahead of the worker's, as in a test.
  const place = `${history.runId} ${history.seen}`;
  const count = Math.min(20, rechecks.filter((each) => each === place).length);
  if (rechecks.push(place) > RECHECKS_REMEMBERED) rechecks.shift();
  return Math.max(
    RECHECK_MILLIS_MIN * 2 ** count,
    Date.now() - (history.latestWallMillis || Infinity),
  );
}

export function terms(cacheSize: number | undefined, pin: Pin, pauses: Pause[]): Init<pb.Suspend> {
  const pinned = pin !== Pin.NOTHING;
  const [first] = pauses.toSorted((a, b) => a.end - b.end);
  return {
    cached: cacheSize !== undefined && (pinned || cacheSize > 0),
    exclusive: pin === Pin.CALL,
    provisionalMillis: pinned ? CENTURY_MILLIS : PROVISIONAL_MILLIS,
    reason: first?.reason.replace(/[^ -~]/g, "?").slice(0, REASON_CHARACTERS_MAX),
    wakeMillis: first && Math.max(1, first.end - now()),
  };
}
