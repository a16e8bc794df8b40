// A wait that new code adds before a step of a race's winner must not lead to another winner.
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { RetryAfter, type Run } from "caxton-sdk";
import { cases, gate, replay, type serving } from "./serving.js";

type Submit = Awaited<ReturnType<typeof serving>>["submit"];

async function delay(run: Run, wait: string, key: string) {
  if (wait === "step") return run.step(key, () => setTimeout(200));
  if (wait === "sleeps") await run.sleep(`${key}-first`, "100ms");
  if (wait.startsWith("sleep")) return run.sleep(key, "500ms");
  // The length of this sleep depends on the clock, so other outcomes pass it.
  if (wait === "date") return run.sleepUntil(key, new Date(Date.now() + 500));
  const member = await run.startStep(`${key}-member`, () => setTimeout(200));
  return wait === "all" ? run.all(key, [member]) : run.any(key, [member]);
}

/** `wait` names what Ann gains, and after a plus sign what Bob gains. */
async function race(submit: Submit, wait: string, place: string, loser: string) {
  const paid: string[] = [];
  const handle = await submit(async (run) => {
    const isNew = paid.length > 0;
    const [won, settled] = [gate(), gate()];
    const quote = async (name: string) => {
      for (const key of ["login", "price"]) {
        const added = wait.split("+")[name === "ann" ? 0 : 1];
        if (isNew && added && key === place) await delay(run, added, `added-${name}`);
        const isSlow = !isNew && name === "bob" && key === "price";
        const end = (loser === "ended" ? won : settled).opened;
        await run.step(`${key}-${name}`, () => (isSlow ? end : undefined));
      }
      return name;
    };
    const quotes = [quote("ann"), quote("bob")];
    const winner = await Promise.race(quotes);
    won.open();
    if (loser === "ended") await Promise.all(quotes);
    await run.effect(`pay-${winner}`, () => paid.push(winner));
    settled.open();
    await Promise.all(quotes);
    if (run.attempt < 3) throw new RetryAfter(0);
    return winner;
  });
  const result = await handle.result({ timeout: "170s" }).catch(String);
  assert.deepEqual(paid, ["ann"], `${wait} before ${place}, with a loser that has ${loser}`);
  return String(result);
}

function races(submit: Submit, waits: string[]) {
  const each = (wait: string, place: string) =>
    ["ended", "not ended"].map((loser) => race(submit, wait, place, loser));
  return Promise.all(waits.flatMap((wait) => [...each(wait, "login"), ...each(wait, "price")]));
}

cases(0, {
  async "long: a short wait keeps the winner"({ submit }) {
    assert.deepEqual(new Set(await races(submit, ["sleep", "sleeps", "all"])), new Set(["ann"]));
  },

  async "long: another wait keeps the winner or fails the run"({ submit }) {
    for (const result of await races(submit, ["date", "any"]))
      assert.match(result, /^ann$|in place of the recorded/);
  },

  async "long: additions to both branches keep the winner or fail the run"({ submit }) {
    const pairs = ["step+sleep", "sleep+step", "date+step", "date+sleep"];
    for (const result of await races(submit, pairs))
      assert.match(result, /^ann$|in place of the recorded/);
  },

  async "long: a new deadline does not pass a result that followed a removed step"({ call }) {
    const results: unknown[] = [];
    await call(async (run) => {
      if (run.attempt === 1) await run.step("log", () => 1);
      const booking = run.effect("book", () => "booked");
      const deadlines = run.attempt > 1 ? [run.sleep("deadline", "20s")] : [];
      results.push(await Promise.race([booking, ...deadlines]));
      if (run.attempt < 3) throw new RetryAfter(0);
    });
    assert.deepEqual(new Set(results), new Set(["booked"]));
  },

  async "long: a new loop can poll for another branch"({ submit }) {
    const handle = await submit(async (run) => {
      const done = new Set<number>();
      const order = async () => {
        for (let n = 0; run.attempt > 1 && !done.size; n++) await run.sleep(`poll-${n}`, "10ms");
        await run.step("order", () => 1);
      };
      await Promise.all([run.step("prepare", () => 1).then((n) => done.add(n)), order()]);
      replay(run);
      return done.size;
    });
    assert.equal(await handle.result({ timeout: "170s" }), 1);
  },

  async "a wait in sequential code needs no further replays"({ call }) {
    let passes = 0;
    await call(async (run) => {
      passes++;
      await run.step("a", () => 1);
      if (run.attempt > 1) await run.sleepUntil("added", new Date(0));
      await run.step("b", () => 1);
      if (run.attempt < 3) throw new RetryAfter(0);
    });
    assert.ok(passes <= 4, `${passes} passes`);
  },
});
