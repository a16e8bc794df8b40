import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { test, type TestContext } from "node:test";
import { promisify } from "node:util";

import { App } from "caxton-sdk";
import { testServer, type TestServer } from "caxton-sdk/testing";

const read = (path: string) => readFileSync(path, "utf8");

function startExample(t: TestContext, server: TestServer, name: string, ...args: string[]) {
  const env = { ...process.env, ...server.env };
  const running = promisify(execFile)(process.execPath, [`build/examples/${name}.mjs`, ...args], {
    env,
  });
  t.after(() => void running.child.kill("SIGKILL"));
  return running;
}

test("the first durable function has at most 15 lines and runs its step once", async (t) => {
  assert.ok(read("examples/greet.mts").trimEnd().split("\n").length <= 15);
  const server = await testServer(t);
  const first = startExample(t, server, "greet");
  await Promise.race([first, new Promise((resolve) => first.child.stdout?.once("data", resolve))]);
  await server.advance("5s");
  assert.equal((await first).stdout, "Preparing a greeting for world\nHello, world!\n");
  assert.equal((await startExample(t, server, "greet")).stdout, "Hello, world!\n");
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
    quickstart: ["examples/greet.mts", "examples/support-agent.mts"],
    testing: ["test/test-server.test.ts"],
    "keyed-agents": ["test/keyed-agents.test.ts"],
    "documents-and-schedules": ["test/documents.test.ts", "test/schedules.test.ts"],
  };
  const compact = (code: string) => code.replace(/^import .*|\s/gm, "");
  for (const [page, files] of Object.entries(pages)) {
    const tested = compact(files.map(read).join(""));
    const blocks = read(`../../docs/typescript/${page}.md`).match(/(?<=```ts\n).*?(?=```)/gs);
    assert.ok(blocks);
    for (const block of blocks) assert.ok(tested.includes(compact(block)), `${page}.md:\n${block}`);
  }
});
