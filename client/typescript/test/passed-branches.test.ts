// A limiter that holds up the winner of a race in a replay must not cause a second payment.
import assert from "node:assert/strict";
import { type Run } from "caxton-sdk";
import { cases, gate, replay } from "./serving.js";

function purchase(loser: "overlapping" | "later" | "unfinished", paid: string[], key?: string) {
  const settled = gate();
  let passes = 0;
  return async (run: Run) => {
    const pass = ++passes;
    const unfinished = pass === 1 && loser === "unfinished";
    const branches = ["ann", "bob"].map(async (name) => {
      if (name === "ann" ? pass === 2 : unfinished) await gate().opened;
      if (name === "bob" && loser === "later") await settled.opened;
      await run.step(name, () => (name === "bob" ? settled.opened : undefined));
      return name;
    });
    const winner = await Promise.race(branches);
    if (loser === "unfinished") await run.step("log", () => 0);
    await run.effect(key ?? `pay-${winner}`, () => paid.push(winner));
    settled.open();
    if (!unfinished) await branches[1];
    replay(run);
    return winner;
  };
}

/** With `early`, the reminders end before the loser does. */
function remindedPurchase(early: boolean, paid: string[]) {
  const settled = gate();
  let passes = 0;
  return async (run: Run) => {
    const pass = ++passes;
    const branches = ["ann", "bob"].map(async (name) => {
      if (name === "ann" && pass === 2) await gate().opened;
      await run.step(name, () => (name === "bob" ? settled.opened : undefined));
      return name;
    });
    const reminder = (early ? run.sleep("start", 500) : branches[1]!).then(async () => {
      await run.sleep("first", 0);
      await run.sleep("second", 0);
    });
    const winner = await Promise.race(branches);
    await run.effect(`pay-${winner}`, () => paid.push(winner));
    if (early) await reminder;
    settled.open();
    await reminder;
    replay(run);
  };
}

cases(0, {
  async "long: another branch's waits do not hide a recorded payment"({ call }) {
    for (const early of [false, true]) {
      const paid: string[] = [];
      await call(remindedPurchase(early, paid));
      assert.deepEqual(paid, ["ann"]);
    }
  },

  async "long: a branch that pays by itself is rejected"({ submit }) {
    const paid: number[] = [];
    const settled = gate();
    const handle = await submit(async (run) => {
      let winner: number | undefined;
      const bid = async (number: number) => {
        if (number === 1 && paid.length) await gate().opened;
        await run.step(`ask-${number}`, () => (number === 2 ? settled.opened : undefined));
        if ((winner ??= number) !== number) return;
        await run.effect(`pay-${number}`, () => paid.push(number));
        settled.open();
        assert.deepEqual(paid, [1]);
      };
      await Promise.all([bid(1), bid(2)]);
      await run.step("report", () => 0);
      replay(run);
    });
    await assert.rejects(handle.result(), /'pay-2' in place of the recorded 'pay-1'/);
    assert.deepEqual(paid, [1]);
  },

  async "long: a race keeps its payee if the loser began after the payment"({ call }) {
    const paid: string[] = [];
    assert.equal(await call(purchase("later", paid)), "ann");
    assert.deepEqual(paid, ["ann"]);
  },

  async "long: a race keeps its payee if the loser ended after the payment"({ call }) {
    const paid: string[] = [];
    assert.equal(await call(purchase("overlapping", paid)), "ann");
    assert.deepEqual(paid, ["ann"]);
  },

  async "a race keeps its winner if the payment has a fixed key"({ call }) {
    assert.equal(await call(purchase("later", [], "pay")), "ann");
  },

  async "long: a loser without an entry is not paid"({ call }) {
    const paid: string[] = [];
    assert.equal(await call(purchase("unfinished", paid)), "ann");
    assert.deepEqual(paid, ["ann"]);
  },
});
