import assert from "node:assert/strict";
import { test } from "node:test";

import { App, FinalFailure, KeyedAgent } from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";
import { z } from "zod";

const app = new App({ declareOptions: true });
const wallet = new KeyedAgent(app, "wallet", { cents: 0 });

const deposit = wallet.method("deposit", { input: z.int() }, (run, state, cents) => {
  state.value.cents += cents;
  return state.value.cents;
});

const withdraw = wallet.method("withdraw", { input: z.int() }, async (run, state, cents) => {
  state.value.cents -= cents;
  if (state.value.cents < 0) throw new FinalFailure("The balance is too low.");
  await run.sleep("notice-period", "1d");
  return state.value.cents;
});

const close = wallet.method("close", (_, state) => state.clear());
const changeInStep = wallet.method("change", (run, state) =>
  run.step("add", () => ++state.value.cents),
);

test("a key's calls run in order, and only successful ones commit", async (t) => {
  const server = await testServer(t);
  await server.serve(app);
  await deposit.call("user-1", 500);
  const withdrawal = await withdraw.submit("user-1", 200);

  const later = await deposit.submit("user-1", 1);
  assert.equal(await deposit.call("user-2", 7), 7);
  await server.advance("1d");
  assert.deepEqual([await withdrawal.result(), await later.result()], [300, 301]);
  await assert.rejects(withdraw.call("user-1", 999), /too low/);
  await assert.rejects(changeInStep.call("user-1"), /inside a step/);
  await close.call("user-2");
  const states = [];
  for await (const entry of wallet.states()) states.push(entry);
  assert.deepEqual(states, [["user-1", { cents: 301 }]]);
});

test("any text is a key, and a script can call a method with labels", async (t) => {
  const server = await testServer(t);
  await server.serve(app);
  const key = "Grüße 🙂@example.com";
  const labelled = app.remote("wallet", { labels: { method: "deposit", key } });
  await Promise.all(
    Array.from({ length: 20 }, (_, i) => (i % 2 ? deposit.call(key, 1) : labelled.call(1))),
  );
  assert.deepEqual(await wallet.state(key), { cents: 20 });
  await assert.rejects(labelled.options({ orderingKey: "other" }).call(1), /sha256:/);
  await assert.rejects(wallet.remote("depost").call(key, 1), /one of deposit/);
  await assert.rejects(deposit.call("", 1), /1 to 256/);
  assert.equal(await wallet.deleteState(key), true);
});

test("a keyed state never loses data silently", async (t) => {
  const app = new App();
  const schema = z.object({ at: z.coerce.date(), visits: z.int().default(0) });
  const typed = new KeyedAgent(app, "typed", { at: new Date(0), visits: 0 }, { schema });
  const visit = typed.method("visit", { attempts: 1 }, (_, state) => ++state.value.visits);
  const plain = new KeyedAgent<{ at?: Date }>(app, "plain", {});
  const stamp = plain.method("stamp", (_, state) => void (state.value.at = new Date(1)));
  await (await testServer(t)).serve(app);

  await assert.rejects(stamp.call("a"), /different value at \$\.at/);
  await app.client.documents.put("agents/typed/older", { at: new Date(5) });
  await visit.call("older");
  assert.deepEqual(await typed.state("older"), { at: new Date(5), visits: 1 });
  await app.client.documents.put("agents/typed/newer", { at: new Date(5), plan: "pro" });
  await assert.rejects(visit.call("newer"), /\$\.plan/);
});

test("a resumed child is not applied to a changed state", async (t) => {
  const server = await testServer(t);
  const bank = new App();
  let isDown = true;
  const transfer = bank.task("transfer", (run, cents: number) =>
    run.effect("pay", () => (isDown ? Promise.reject(new FinalFailure("down")) : cents)),
  );
  const debts = new KeyedAgent(bank, "debts", 3);
  const add = debts.method("add", (_, state) => ++state.value);
  const settle = debts.method("settle", async (run, state, how: string) => {
    const tool = async () => {
      if (!how.includes("asks") || (await run.approve("ok", "Pay?", { permits: state.value })))
        await run.call("transfer", transfer, state.value);
    };
    await (how.includes("nested") ? run.effect("tool", tool) : tool());
  });
  await server.serve(bank);
  for (const how of ["plain", "asks", "nested asks"]) {
    isDown = true;
    const handle = await settle.submit(how, how);
    if (how.includes("asks")) await handle.answer(await handle.question(), true);
    await assert.rejects(handle.result(), /down/);
    await add.call(how);
    isDown = false;
    await handle.resume();
    await assert.rejects(
      handle.result({ timeout: "30s" }),
      /transfer'.* changed the agent's state/,
    );
  }
});

test("a declined approval is not asked again after a call has followed it", async (t) => {
  const server = await testServer(t);
  const bank = new App();
  const debts = new KeyedAgent(bank, "debts", 3);
  const add = debts.method("add", (_, state) => ++state.value);
  const settle = debts.method("settle", async (run, state) => {
    const inCash = await run.approve("ok", "Pay in cash?", { permits: state.value });
    await run.effect(inCash ? "cash" : "voucher", () => 1);
    await run.effect("mail", () => Promise.reject(new FinalFailure("down")));
  });
  await server.serve(bank);
  const handle = await settle.submit("ann");
  await handle.answer(await handle.question(), false);
  await assert.rejects(handle.result(), /down/);
  await add.call("ann");
  await handle.resume();
  await assert.rejects(handle.result({ timeout: "30s" }), /'voucher' has followed an answer/);
});
