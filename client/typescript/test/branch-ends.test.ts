// An operation that new code adds at the end of a branch must not lead to another winner.
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { RetryAfter, type Run } from "caxton-sdk";
import { cases, gate, replay, type serving } from "./serving.js";

type Submit = Awaited<ReturnType<typeof serving>>["submit"];

const ADDITIONS = ["step", "effect", "sleep", "date", "all"];
const PAYMENTS = ["named", "numbered", "unrelated", "one key", "after a step", "nested"];

async function add(run: Run, addition: string, key: string) {
  if (addition === "step") return run.step(key, () => setTimeout(100));
  if (addition === "effect") return run.effect(key, () => 1);
  if (addition === "sleep") return run.sleep(key, "100ms");
  // The length of this sleep depends on the clock, so other outcomes pass it.
  if (addition === "date") return run.sleepUntil(key, new Date(Date.now() + 100));
  return run.all(key, [await run.startStep(`${key}-member`, () => setTimeout(100))]);
}

async function race(submit: Submit, addition: string, payment: string, isAwaited: boolean) {
  const paid: string[] = [];
  const handle = await submit(async (run) => {
    const [isNew, over] = [paid.length > 0, gate()];
    const quote = async (name: string) => {
      await run.step(`price-${name}`, () => (name === "bob" && !isNew ? over.opened : undefined));
      if (isNew && name === "ann") await add(run, addition, "added");
      return name;
    };
    const quotes = [quote("ann"), quote("bob")];
    const winner = await Promise.race(quotes);
    if (isAwaited) {
      over.open();
      await Promise.all(quotes);
    }
    const pay = (key: string) => run.effect(key, () => paid.push(winner));
    if (payment === "after a step") await run.step("log", () => 1);
    if (payment === "nested") await run.step(`buy-${winner}`, () => pay("pay"));
    else if (payment === "numbered") await pay(`pay-${winner === "ann" ? 0 : 1}`);
    else if (payment === "unrelated") await pay(winner === "ann" ? "ship" : "refund");
    else await pay(payment === "one key" ? "pay" : `pay-${winner}`);
    over.open();
    await Promise.all(quotes);
    if (run.attempt < 3) throw new RetryAfter(0);
    return winner;
  });
  const result = await handle.result({ timeout: "170s" }).catch(String);
  const program = `${addition} before a payment with ${payment}`;
  assert.deepEqual(paid, ["ann"], program);
  const mayFail = addition === "date" && !isAwaited;
  assert.match(String(result), mayFail ? /^ann$|in place of the recorded/ : /^ann$/, program);
}

/** Each item has a deadline, so the SDK sees races. */
async function batch(submit: Submit, addition: string, changed: number) {
  const acted: string[] = [];
  const handle = await submit(async (run) => {
    const isNew = run.attempt > 1;
    const item = async (n: number) => {
      const price = run.step(`price-${n}`, () => setTimeout(100 * n));
      await Promise.race([price, run.sleep(`deadline-${n}`, "1h")]);
      if (isNew && n < changed) await add(run, addition, `added-${n}`);
    };
    await Promise.all([0, 1, 2].map(item));
    for (const key of ["notify", "pay", "ship"].slice(isNew ? 0 : 1))
      await run.effect(key, () => acted.push(key));
    if (run.attempt < 3) throw new RetryAfter(0);
  });
  await handle.result({ timeout: "170s" });
  assert.deepEqual(acted, ["pay", "ship", "notify"]);
}

async function rounds(submit: Submit, hasOneKey: boolean) {
  const paid: string[] = [];
  const handle = await submit(async (run) => {
    const winners = [];
    for (let n = 0; n < 5; n++) {
      const over = gate();
      const quotes = ["ann", "bob"].map(async (name) => {
        await run.step(`price-${name}-${n}`, () => (name === "bob" ? over.opened : undefined));
        if (run.attempt > 1 && name === "ann") await run.step(`added-${n}`, () => 1);
        return name;
      });
      const winner = await Promise.race(quotes);
      over.open();
      await Promise.all(quotes);
      await run.effect(hasOneKey ? `pay-${n}` : `pay-${n}-${winner}`, () => paid.push(winner));
      winners.push(winner);
    }
    replay(run);
    return winners;
  });
  assert.deepEqual(await handle.result({ timeout: "170s" }), Array(5).fill("ann"));
  assert.deepEqual(paid, Array(5).fill("ann"));
}

cases(0, {
  async "a wait behind a limiter is not taken for an addition"({ call }) {
    const paid: string[] = [];
    await call(async (run) => {
      const [winners, permit] = [[] as string[], gate()];
      if (run.attempt > 1) permit.open();
      const quote = async (name: string) => {
        await run.step(`login-${name}`, () => setTimeout(name === "bob" ? 200 : 0));
        if (name === "ann") await permit.opened.then(() => run.sleep("cool", "100ms"));
        if (winners.push(name) === 1) await run.effect(`pay-${name}`, () => paid.push(name));
        replay(run);
      };
      await Promise.all(["ann", "bob"].map(quote));
      await run.effect("close", () => 1);
    });
    assert.deepEqual(paid, ["bob"]);
  },

  async "long: Promise.all keeps the order in which its branches ended"({ call }) {
    const paid: string[] = [];
    await call(async (run) => {
      const [answered, over] = [[] as string[], gate()];
      const quote = async (name: string) => {
        await run.step(`price-${name}`, () => (name === "bob" ? over.opened : undefined));
        if (run.attempt > 1 && name === "ann") await add(run, "step", "added");
        answered.push(name);
        over.open();
      };
      await Promise.all(["ann", "bob"].map(quote));
      await run.effect(`pay-${answered[0]}`, () => paid.push(answered[0]!));
      replay(run);
    });
    assert.deepEqual(paid, ["ann"]);
  },

  async "long: a plain timeout does not pass an addition"({ submit }) {
    const buy = async (addition: string) => {
      const paid: string[] = [];
      const handle = await submit(async (run) => {
        const work = async () => {
          await run.step("price", () => 1);
          if (paid.length)
            await (addition ? add(run, addition, "added") : run.sleep("added", "9s"));
          return "ship-order";
        };
        const key = await Promise.race([work(), setTimeout(2000, "refund-payment")]);
        await run.effect(key, () => paid.push(key));
        replay(run);
      });
      const result = await handle.result({ timeout: "170s" }).then(() => "", String);
      assert.deepEqual(paid, ["ship-order"], addition);
      assert.match(result, /^$|in place of the recorded/);
    };
    await Promise.all(["", ...ADDITIONS].map(buy));
  },

  async "long: each round of a loop keeps its winner"({ submit }) {
    await Promise.all([rounds(submit, true), rounds(submit, false)]);
  },

  async "a sleep at the end of the winner keeps the payee"({ submit }) {
    await race(submit, "sleep", "named", true);
  },

  async "long: an addition at the end keeps the winner or fails the run"({ submit }) {
    const both = (addition: string, payment: string) =>
      [true, false].map((isAwaited) => race(submit, addition, payment, isAwaited));
    await Promise.all(ADDITIONS.flatMap((each) => PAYMENTS.flatMap((pay) => both(each, pay))));
  },

  async "long: a batch can gain an end and an effect"({ submit }) {
    // An effect directly after a race looks like another winner's payment, and is rejected.
    const additions = ADDITIONS.filter((each) => each !== "effect");
    await Promise.all(additions.flatMap((each) => [1, 2].map((n) => batch(submit, each, n))));
  },
});
