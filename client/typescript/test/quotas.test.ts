import assert from "node:assert/strict";
import { test } from "node:test";
import { App, QuotaExceeded } from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";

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
