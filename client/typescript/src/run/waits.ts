import { setImmediate } from "node:timers/promises";
import { now } from "../time.js";
import { type Entry, isSettled } from "./history.js";
import { type Item, Suspended } from "./live.js";
import type { Operation } from "./scope.js";

export const POLL_MIN = 20;
export const POLL_MAX = 500;

/** Sends the item and returns its settled entry. Suspends the run if nothing else is running. */
export async function wait(operation: Operation, item: Item): Promise<Entry> {
  const { live, key } = operation;
  // The other members of a Promise.all must start first.
  await setImmediate();
  operation.check();
  if (!live.concurrent) {
    const result = await live.send({ ...item, wait: true });
    if (result.waitsFor) throw new Suspended(result.waitsFor);
    return live.history.accept(key, result.effect);
  }
  await live.write({ ...item, poll: true });
  operation.parked = true;
  for (let pause = POLL_MIN; !live.history.settled(key);) {
    const { progress } = live;
    await live.ended.wait(pause);
    pause = Math.min(2 * pause, POLL_MAX);
    operation.check();
    // One waiter polls on behalf of all.
    if (now() >= live.nextPoll && !live.history.settled(key)) {
      live.nextPoll = Infinity;
      try {
        await poll(operation, progress);
      } finally {
        live.nextPoll = now() + pause / 2;
      }
    }
  }
  operation.parked = false;
  return live.history.known(key);
}

/** Checks all parked waits, and suspends on them if nothing has happened since `progress`. */
async function poll(operation: Operation, progress: number): Promise<void> {
  const { live } = operation;
  const waits = new Set(live.root.waits());
  const keys = [...new Set([...waits, operation].flatMap((each) => each?.key ?? []))];
  const stillWaiting = async (mode: Partial<Item>) => {
    const entries = await Promise.all(keys.map((key) => live.write({ key, ...mode })));
    return !entries.some(isSettled);
  };
  if (!(await stillWaiting({ poll: true }))) return;
  if (waits.has(null) || !waits.has(operation) || live.progress !== progress) return;
  operation.check();
  const unchanged = live.root.waits().every((each) => waits.has(each));
  if (unchanged && (await stillWaiting({ wait: true }))) throw new Suspended(operation.key);
}
