// Recognizes a shared limiter that now admits fewer operations than the histories need.
// Each replay would otherwise hold all of its permits while it waits in vain for one more.
import { now } from "../time.js";
import { calls, nameOf } from "./contention.js";

// A single run gives up after about as long, so a permit may be taken elsewhere until then.
const EVIDENCE_MILLIS = 30_000;
// The limit may be raised again.
const VALID_MILLIS = 60_000;

interface Replay {
  readonly deadline: number;
  readonly history: { queue: string };
  readonly openCalls: number;
}

interface Evidence {
  permits: number;
  first: number;
  last: number;
  /** The calls that were running at first, and may have held the other permits. */
  calls: WeakSet<object>;
}

/** The replays that have waited with open operations, which may hold permits. */
export const holders = new Set<Replay>();
const evidence = new Map<string, Evidence>();

const idOf = (replay: Replay, key: string) => `${replay.history.queue} ${nameOf(key)}`;

export function noteBegun(replay: Replay, key: string): void {
  const known = evidence.size && recent(idOf(replay, key));
  if (known && replay.openCalls > known.permits) evidence.delete(idOf(replay, key));
}

export function noteFutileWait(replay: Replay, key: string): void {
  const name = idOf(replay, key);
  const known = recent(name);
  const permits = replay.openCalls;
  if (!isAlone(replay)) evidence.delete(name);
  else if (known?.permits !== permits)
    evidence.set(name, { permits, first: now(), last: now(), calls: new WeakSet(calls) });
  else if (![...calls].some((call) => known.calls.has(call))) known.last = now();
}

/** Whether successive replays have stalled with as many calls, and nobody has got more. */
export function hasAllPermits(replay: Replay, key: string): boolean {
  const known = recent(idOf(replay, key));
  if (!known || known.last - known.first < EVIDENCE_MILLIS) return false;
  return known.permits === replay.openCalls && isAlone(replay);
}

function recent(name: string): Evidence | undefined {
  if (now() - (evidence.get(name)?.last ?? Infinity) > VALID_MILLIS) evidence.delete(name);
  return evidence.get(name);
}

function isAlone(replay: Replay): boolean {
  const others = [...holders].some((each) => each !== replay && each.deadline > now());
  return !others && ![...calls].some((call) => call.origin.lagMillis);
}
