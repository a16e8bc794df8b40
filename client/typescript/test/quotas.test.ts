import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { App, QuotaExceeded } from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";
import { gate } from "./serving.js";

test("a full fleet rejects new runs and finishes its own", async (t) => {
  const server = await testServer(t);
  await server.http("quotas/set", { waiting_tasks: 1, requests_per_second: 5 });
  const app = new App(server.client());
  let errors = 4;
  const child = app.task("child", (_, n: number) => n);
  const parent = app.task("parent", { attempts: 1 }, async (run) => {
    await run.step("write", () => {
      if (errors-- > 0)
        throw new QuotaExceeded("full", "QUOTA_EXCEEDED", false, { retry_millis: "1" });
    });
    return Promise.all([0, 1, 2].map((n) => run.call(`c${n}`, child, n)));
  });
  const handle = await parent.submit();
  await assert.rejects(parent.submit(), {
    name: "QuotaExceeded",
    quota: "waiting_tasks",
    usage: 1,
    limit: 1,
  });
  await server.serve(app);
  assert.deepEqual(await handle.result(), [0, 1, 2]);
});

for (const cachedRuns of [0, 1000])
  test(
    `a timer's record overtakes children that wait for a quota, with ${cachedRuns} cached runs`,
    { timeout: 60_000 },
    async (t) => {
      const server = await testServer(t);
      await server.http("quotas/set", { waiting_tasks: 1 });
      const [app, children] = [new App(server.client()), new App(server.client())];
      const child = children.task("child", (_, n: number) => n);
      const calls: string[] = [];
      const paid = gate();
      const parent = app.task("parent", { attempts: 1 }, (run) => {
        const agent = async () => {
          await run.step("model", () => calls.push("model"));
          return run.effect("pay", () => calls.push("pay")).finally(paid.open);
        };
        return Promise.all([
          ...[0, 1, 2].map((n) => run.call(`c${n}`, child, n)),
          sleep(100).then(() => run.step("agent", agent)),
        ]);
      });
      const handle = await parent.submit();
      await server.serve(app, { cachedRuns });
      await paid.opened;
      await server.serve(children);
      assert.deepEqual(await handle.result(), [0, 1, 2, 2]);
      assert.deepEqual(calls, ["model", "pay"]);
    },
  );

test("a step's next try replays a timer that overtook a child", { timeout: 60_000 }, async (t) => {
  const server = await testServer(t);
  await server.http("quotas/set", { waiting_tasks: 1 });
  const [app, children] = [new App(server.client()), new App(server.client())];
  const child = children.task("child", (_, n: number) => n);
  const paid: string[] = [];
  const [decided, bought] = [gate(), gate()];
  let tries = 0;
  const parent = app.task("parent", { attempts: 1 }, (run) => {
    const buy = async () => {
      const isFirst = ++tries === 1;
      const quote = run.effect("quote", () => decided.opened.then(() => "quoted"));
      const offer = await Promise.race([quote, sleep(500, "fallback")]);
      await run.step("tool", async () => {
        await run.effect(`pay-${offer}`, () => paid.push(offer));
        decided.open();
        if (isFirst) await gate().opened;
        bought.open();
      });
    };
    return Promise.all([
      run.step("buy", buy, { timeout: "3s" }),
      ...[0, 1, 2].map((n) => run.call(`c${n}`, child, n)),
    ]);
  });
  const handle = await parent.submit();
  await server.serve(app);
  await bought.opened;
  await server.serve(children);
  await handle.result();
  assert.deepEqual(paid, ["fallback"]);
  assert.ok(tries > 1);
});
