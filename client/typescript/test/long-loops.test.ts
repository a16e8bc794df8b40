// A run that waits in every turn stays in its worker.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { App, type WorkerOptions } from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";

async function passes(t: TestContext, runs: number, options: WorkerOptions) {
  const app = new App();
  let count = 0;
  const tool = app.task("tool", (_, turn: number) => turn);
  const agent = app.task("agent", async (run) => {
    count++;
    for (let turn = 0; turn < 8; turn++) {
      await run.step(`think${turn}`, () => "x".repeat(2000));
      await run.call(`tool${turn}`, tool, turn);
    }
  });
  await (await testServer(t)).serve(app, options);
  await Promise.all(
    Array.from({ length: runs }, async () => (await agent.submit()).result({ timeout: "60s" })),
  );
  return count;
}

for (const runs of [1, 6])
  test(`${runs} runs continue without a replay`, async (t) => {
    assert.ok((await passes(t, runs, { concurrency: runs === 1 ? 64 : 1 })) < 2 * runs);
  });

test("a history above the limit is evicted", async (t) => {
  assert.equal(await passes(t, 1, { cachedBytes: 10_000 }), 6);
});
