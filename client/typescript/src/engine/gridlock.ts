// Ends a deadlock among replays that each hold permits of a shared limiter and need more.
// All but the oldest replay yield their permits, and return one after another.
import { now } from "../time.js";
import { calls, nameOf } from "./contention.js";

export const POLL_MILLIS = 250;
// This is below a replay's patience, and unlike the usual lengths of timers.
const STUCK_MILLIS = 3200;
// Timers can look like a deadlock, so it has to be detected again.
const EPISODE_MILLIS = 15_000;
const PROOF_MILLIS = 1500;
const RETURN_MILLIS = 2000;
const SPACING_MILLIS = 100;
const COOLDOWN_MILLIS = 60_000;

interface Wait {
  key: string;
  begun: Set<string>;
  since: number;
  polled: number;
}

/** Replays are identified by numbers, in the order of their starts. */
const waits = new Map<number, Wait>();
/** The names of the limited operations, while replays yield. */
const names = new Set<string>();
/** The wait that must end soon if permits were the cause. */
let test: Wait | undefined;
let [began, lastReturn, nextReview] = [0, 0, 0];

export function leave(replay: number): void {
  waits.delete(replay);
}

/** Notes a wait for `key`. Returns when the replay should start again, or 0 to wait on. */
export function delay(replay: number, key: string, begun: Set<string>): number {
  let wait = waits.get(replay);
  if (wait?.key !== key) waits.set(replay, (wait = { key, begun, since: now(), polled: 0 }));
  wait.polled = now();
  if (now() >= nextReview) review();
  if (!names.has(nameOf(key)) || oldest() === wait) return 0;
  waits.delete(replay);
  const yielded = now();
  lastReturn = Math.max(yielded + RETURN_MILLIS, lastReturn + SPACING_MILLIS);
  return lastReturn - yielded;
}

function oldest(): Wait | undefined {
  return [...waits].sort(([a], [b]) => a - b).find(([, { key }]) => names.has(nameOf(key)))?.[1];
}

function review(): void {
  nextReview = now() + POLL_MILLIS;
  for (const [replay, { polled }] of waits) if (now() - polled > 4 * POLL_MILLIS) leave(replay);
  const running = [...calls].map(({ key }) => nameOf(key));
  if (now() > Math.min(lastReturn + RETURN_MILLIS, began + EPISODE_MILLIS)) names.clear();
  if (!names.size) return detect(running);
  const first = oldest();
  const busy = running.some((name) => names.has(name));
  if (busy || test?.begun.has(test.key)) test = undefined;
  const waited = first ? now() - Math.max(began, first.since) : 0;
  const disproved = test && now() - began > PROOF_MILLIS;
  if (disproved || (!busy && waited > STUCK_MILLIS)) {
    // The cause is a timer, a code change or a lowered limit.
    names.clear();
    nextReview = now() + COOLDOWN_MILLIS;
  }
}

function detect(running: string[]): void {
  const stuck = [...waits.values()].filter(
    ({ key, begun, since }) => !begun.has(key) && now() - since > STUCK_MILLIS,
  );
  const wanted = new Set(stuck.map(({ key }) => nameOf(key)));
  if (stuck.length < 2 || running.some((name) => wanted.has(name))) return;
  const begun = stuck.flatMap((each) => [...each.begun].map(nameOf));
  // Nobody begins an operation that new code has removed.
  if (begun.some((name) => wanted.has(name))) {
    for (const name of [...wanted, ...begun]) names.add(name);
    test = oldest();
    began = lastReturn = now();
  } else nextReview = now() + PROOF_MILLIS;
}
