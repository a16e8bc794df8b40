import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { test } from "node:test";

import { App } from "caxton-sdk";
import { checkReplay, TestServer, testServer } from "caxton-sdk/testing";

const app = new App({ declareOptions: true });
const trial = app.task("trial", async (run, user: string) => {
  await run.sleep("trial-period", "30d");
  return `The trial of ${user} has ended.`;
});

test("a trial ends after 30 days", async (t) => {
  const server = await testServer(t);
  await server.serve(app);
  const handle = await trial.submit("user-1");

  await server.advance("29d");
  assert.equal(await handle.done(), false);
  await server.advance("1d");
  assert.equal(await handle.result(), "The trial of user-1 has ended.");
});

test("the CLI's export can be replayed", { skip: !process.env.CAXTON_LONG_TESTS }, async (t) => {
  const server = await testServer(t);
  await server.serve(app);
  const handle = await trial.submit("user-1");
  await server.advance("30d");
  await handle.result();
  const file = "build/trial.json";
  const env = { ...process.env, ...server.env };
  writeFileSync(
    file,
    execFileSync(process.env.CAXTON_COMMAND!, ["run", "export", handle.id], { env }),
  );
  await checkReplay(trial, file);
  await assert.rejects(checkReplay(trial, file, { input: "user-2" }), /DIFFERENT_RESULT/);
});

test("test fleets are separate, and closing one restores the app's client", async (t) => {
  const [first, second] = [await testServer(t), await testServer(t)];
  const original = app.client;
  await first.serve(app);
  await app.client.documents.put("key", 1);
  assert.equal(await second.client().documents.get("key"), undefined);
  await first.close();
  assert.equal(app.client, original);
});

test("a missing command and a wrong address are explained", async (t) => {
  await assert.rejects(TestServer.start("./missing-caxton"), /CAXTON_COMMAND/);
  await assert.rejects(TestServer.attach((await testServer(t)).address), /console's URL/);
});

const payments = new Map<string, number>();
const refund = app.task("refund", async (run, cents: number) => {
  if (await run.approve("ok", "Refund?"))
    await run.effect("pay", (call) => void payments.set(call.idempotencyKey, cents));
});

test("a refund is paid once", async (t) => {
  const server = await testServer(t);
  await server.check(refund, 900, {
    setup: () => payments.clear(),
    drive: async (handle) => handle.answer(await handle.question("ok"), true),
    invariant: () => assert.deepEqual([...payments.values()], [900]),
  });
});
