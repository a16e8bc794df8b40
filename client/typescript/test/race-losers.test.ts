// A handler fails while a step that it has passed to Promise.race is still running.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { FinalFailure, type Run } from "caxton-sdk";
import { cases, gate, type serving } from "./serving.js";

type Fixture = Awaited<ReturnType<typeof serving>>;
type Limit = (run: Run) => Promise<unknown>;

/** Returns how often the step was called. It takes this long in the first pass. */
async function failAndResume({ submit }: Fixture, limit: Limit, millis: number, isLate = false) {
  let [calls, passes] = [0, 0];
  const handle = await submit(async (run) => {
    const isFirst = ++passes === 1;
    const decided = gate();
    const slow = run.step("slow", async ({ signal }) => {
      calls++;
      await sleep(isFirst ? millis : 0, undefined, { signal });
    });
    void Promise.race([slow, limit(run)]).then(decided.open, decided.open);
    await (isLate ? decided.opened : run.step("other", () => 1));
    if (isFirst) throw new FinalFailure("down");
    await slow;
  });
  await assert.rejects(handle.result({ timeout: "60s" }), /down/);
  await handle.resume();
  await handle.result({ timeout: "30s" });
  return calls;
}

cases(0, {
  async "long: a hung step that has missed its deadline does not hold up a failure"(fixture) {
    // The cluster's clock need not agree with the worker's.
    await fixture.server.advance("1h");
    const limits: Limit[] = [(run) => run.sleep("limit", "2s"), () => sleep(2000)];
    const trials = limits.flatMap((limit) =>
      [false, true].map((isLate) => failAndResume(fixture, limit, 3_600_000, isLate)),
    );
    assert.deepEqual(await Promise.all(trials), [2, 2, 2, 2]);
  },

  async "long: a slow step that has missed no deadline is recorded before a failure"(fixture) {
    const limits: Limit[] = [
      (run) => run.sleep("limit", "1h"),
      (run) => run.sleep("limit", "1h").catch(() => 1),
      (run) => (void run.sleep("tick", "1s").catch(() => 1), run.signal("stop")),
      (run) => run.step("rival", () => 1),
      async (run) => run.step("rival", () => sleep(100)),
    ];
    const trials = limits.map((limit) => failAndResume(fixture, limit, 15_000));
    assert.deepEqual(await Promise.all(trials), [1, 1, 1, 1, 1]);
  },
});
