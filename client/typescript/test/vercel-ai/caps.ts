import assert from "node:assert/strict";
import { test } from "node:test";
import { createGateway, generateText, simulateReadableStream, streamText } from "ai";
import { App, CAPS_ONLY } from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";
import { durable } from "caxton-sdk/vercel-ai";
import { action, loop, scripted } from "../scripted-ai.js";
import { wrap } from "./fixtures.js";

test("a sub-agent stops at its ancestor's cap, and a resume repeats no call", async (t) => {
  const server = await testServer(t);
  const app = new App();
  const [outer, inner] = [scripted(["ask"]), scripted()];
  const options = {
    units: { cents: () => 2 },
    charges: [{ budget: CAPS_ONLY, unit: "input_tokens", amount: 8 }],
  };
  const tools = {
    ask: action(async () => (await wrap(generateText, options)({ model: inner, ...loop })).text),
  };
  const child = app.task("child", async (run) => {
    try {
      return await durable(run, streamText, options)({ model: outer, tools, ...loop }).text;
    } catch {
      return "swallowed";
    }
  });
  const caps = ["cents", "input_tokens", "pages", "tokens"].map((unit) => ({ unit, limit: 100 }));
  const root = app.task("root", { caps }, (run) => run.call("child", child, undefined));
  await server.serve(app);
  const calls = () => outer.doStreamCalls.length + inner.doGenerateCalls.length;

  const handle = await root.options({ caps: [{ unit: "tokens", limit: 15 }] }).submit(undefined);
  await assert.rejects(handle.result({ timeout: "30s" }), /10 of 15 tokens.*caxton run resume/);
  assert.equal(calls(), 1);
  await handle.setCap("tokens", 30);
  await handle.resume();
  assert.equal(await handle.result({ timeout: "30s" }), "text:go ");
  assert.equal(calls(), 3);
  assert.deepEqual(
    (await handle.caps()).map(({ spent }) => spent),
    [6, 21, 0, 30],
  );
  assert.throws(() => root.options({ caps: [{ unit: "tokens", limit: 0 }] }), /limit is 0/);
  assert.throws(() => root.options({ caps: [{ unit: "a", limit: 1, timeout: 1 }] }), /need ask/);
});

test("an outage spends nothing, also on the last try", async (t) => {
  const app = new App();
  const refused = new TypeError("fetch failed", {
    cause: Object.assign(new Error("down"), { code: "ECONNREFUSED" }),
  });
  const busy = [new Response("{}", { status: 503 })];
  const fetch = () => (busy.length ? Promise.resolve(busy.pop()!) : Promise.reject(refused));
  const model = createGateway({ apiKey: "none", baseURL: "http://127.0.0.1", fetch })("some/model");
  const chat = app.task("chat", { caps: [{ unit: "tokens", limit: 1000 }] }, async (run) => {
    await durable(run, generateText, { modelOptions: { backoff: 1 } })({ model, ...loop });
  });
  await (await testServer(t)).serve(app);
  const handle = await chat.submit();
  await assert.rejects(handle.result(), /Gateway request failed/);
  assert.equal((await handle.caps())[0]?.spent, 0);
});

test("a stream that has begun is charged", async (t) => {
  const app = new App();
  const model = scripted();
  model.doStream = () => {
    const error = Object.assign(new Error("down"), { status: 503 });
    const chunks = [
      { type: "reasoning-start", id: "1" } as const,
      { type: "error", error } as const,
    ];
    return Promise.resolve({ stream: simulateReadableStream({ chunks }) });
  };
  const chat = app.task("chat", { caps: [{ unit: "tokens", limit: 1000 }] }, async (run) => {
    const modelOptions = { backoff: 1, tries: 2 };
    await durable(run, streamText, { modelOptions })({ model, ...loop }).text;
  });
  await (await testServer(t)).serve(app);
  const handle = await chat.submit();
  await assert.rejects(handle.result(), /No output generated/);
  assert.equal((await handle.caps())[0]?.spent, 20);
});
