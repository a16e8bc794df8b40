import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { test, type TestContext } from "node:test";
import { promisify } from "node:util";

import { App } from "caxton-sdk";
import { testServer, type TestServer } from "caxton-sdk/testing";

const read = (path: string) => readFileSync(path, "utf8");

function startExample(t: TestContext, server: TestServer, name: string, ...args: string[]) {
  const env = { ...process.env, ...server.env, NODE_TEST_CONTEXT: undefined };
  const running = promisify(execFile)(process.execPath, [`build/examples/${name}.mjs`, ...args], {
    env,
  });
  t.after(() => void running.child.kill("SIGKILL"));
  return running;
}

test("the starter project runs and passes its test", async (t) => {
  const server = await testServer(t);
  assert.match((await startExample(t, server, "starter/demo")).stdout, /Refunded 900 cents/);
  assert.match((await startExample(t, server, "starter/refunds.test")).stdout, /pass 1/);
});

test("the support agent survives kill -9 without repeating a model call", async (t) => {
  const server = await testServer(t);
  const ticket = await new App(server.client())
    .remote("support")
    .submit("Order A7 arrived broken.");
  const first = startExample(t, server, "support-agent", "--scripted");
  const question = await ticket.question(undefined, { timeout: "1m" });
  await server.advance("1s");
  first.child.kill("SIGKILL");
  await assert.rejects(first, { stdout: /SCRIPTED/ });
  await server.advance("2m", { expireLeases: true });

  const second = startExample(t, server, "support-agent", "--scripted");
  await ticket.answer(question, true);
  assert.equal(await ticket.result({ timeout: "1m" }), "[scripted] Refunded 900 cents.");
  second.child.kill("SIGTERM");
  assert.deepEqual((await second).stdout.match(/Refunding|Calling/g), ["Refunding", "Calling"]);
});

test("the guides show only code that tests run", () => {
  const pages = {
    "../README": ["examples/starter/refunds.mts"],
    "tutorial/quickstart": ["examples/starter/refunds.mts"],
    "how-to/test-an-agent": ["test/test-server.test.ts", "examples/starter/refunds.test.mts"],
  };
  const compact = (code: string) => code.replace(/^import .*|\s/gm, "");
  for (const [page, files] of Object.entries(pages)) {
    const tested = compact(files.map(read).join(""));
    const blocks = read(`../../docs/${page}.md`).match(/(?<=```ts\n).*?(?=```)/gs);
    assert.ok(blocks);
    for (const block of blocks) assert.ok(tested.includes(compact(block)), `${page}.md:\n${block}`);
  }
});
