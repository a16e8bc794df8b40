import assert from "node:assert/strict";
import { test } from "node:test";
import * as ai from "ai";
import { App, EffectUnknown } from "caxton-sdk";
import { callers } from "../callers.js";
import { action, httpError, loop, scripted } from "../scripted-ai.js";
import { cases, replay } from "../serving.js";
import { until } from "../until.js";
import { currentCall, generate, never, output, stream, timedOut, wrap } from "./fixtures.js";

test("outside a run nothing changes, and bad options are rejected", async () => {
  assert.equal((await generate({ model: scripted(), prompt: "hi" })).text, "hi");
  assert.throws(() => wrap(ai.embed), /run\.effect/);
  assert.throws(() => wrap(wrap(new ai.ToolLoopAgent({ model: scripted() }))), /already/);
  assert.throws(() => wrap(ai.generateText, { toolOptions: { tries: 0 } }), /tries/);
  assert.throws(() => wrap(ai.generateText, { charge: [] } as object), /charge/);
});

cases(0, {
  async "an error after EffectUnknown is not reported as the tool's failure"({ call }) {
    const errors = [new EffectUnknown("no response"), httpError(409)];
    const pay = action(() => (errors.length ? Promise.reject(errors.shift()!) : "paid"), {
      metadata: { caxton: { backoff: 0 } },
    });
    const ask = () => generate({ ...loop, model: scripted(["pay"]), tools: { pay } });
    assert.equal(await call(async () => (await ask()).text), "text:paid");
  },

  async "the model sees a tool's errors as it does without Caxton"({ call }) {
    const errors = [new RangeError("x".repeat(5000)), "text", { code: 7 }, httpError(502)];
    let count = 0;
    const tools = {
      fail: action(({ n }) => {
        count++;
        throw errors[n] as Error;
      }),
      slow: action(timedOut),
    };
    const model = scripted([...errors.map(() => "fail"), "slow"]);
    const ask = async () => (await generate({ ...loop, model, tools })).text;
    assert.equal(await call((run) => ask().finally(() => replay(run))), await ask());
    assert.equal(count, 2 * errors.length);
  },

  async "an operator's note is the result of a held call"({ submit }) {
    const pay = action(timedOut, { metadata: { caxton: { holdFor: "support" } } });
    const held = wrap(ai.streamText, { modelOptions: { holdFor: "support" } });
    for (const [ask, expected] of [
      [() => stream({ ...loop, model: scripted(["pay"]), tools: { pay } }).text, "go text:paid"],
      [() => held({ ...loop, model: scripted([], timedOut) }).text, "paid"],
    ] as const) {
      const handle = await submit(ask);
      await handle.answer(await handle.question(), "done", { note: "paid" });
      assert.equal(await output(handle), expected);
      assert.match(String(await handle.result()), /paid$/);
    }
  },

  async "a model's timeouts use up its tries and can be caught"({ call }) {
    const quick = wrap(ai.generateText, { modelOptions: { timeout: 20, backoff: 0 } });
    for (const model of [scripted([], never), scripted([], timedOut)]) {
      const name = await call((run) =>
        quick({ ...loop, model, maxRetries: 1 }).catch((error: Error) => (replay(run), error.name)),
      );
      assert.deepEqual([name, model.doGenerateCalls.length], ["TimeoutError", 2]);
    }
  },

  async "an abort stops a replay at the same point"({ call }) {
    const model = scripted(["stop"]);
    const name = await call((run) => {
      const controller = new AbortController();
      const tools = { stop: action(() => controller.abort()) };
      return generate({ ...loop, model, tools, abortSignal: controller.signal }).catch(
        (error: Error) => (replay(run), error.name),
      );
    });
    assert.deepEqual([name, model.doGenerateCalls.length], ["AbortError", 1]);
  },

  async "what cannot be replayed fails before it is paid for"({ call }) {
    const settings = { ...loop, model: scripted() };
    const first = () => generate({ ...loop, model: scripted() });
    await assert.rejects(
      call(() => first().then(() => ai.generateText(settings).catch(() => ""))),
      /durable\(\)/,
    );
    await assert.rejects(
      call(() => first().then(() => ai.streamText(settings).text)),
      /durable\(\)/,
    );
    await assert.rejects(
      call(() => generate({ ...settings, timeout: 5 })),
      /modelOptions/,
    );
    await assert.rejects(
      call(() => stream({ ...settings, experimental_transform: ai.smoothStream() })),
      /says/,
    );
    assert.deepEqual([settings.model.doGenerateCalls, settings.model.doStreamCalls], [[], []]);
    await call((run) => run.effect("own", async () => (await ai.generateText(settings)).text));
  },

  async "long: a resume repeats only the model call that failed"({ submit }) {
    for (const ask of [generate, stream]) {
      let [broken, count] = [true, 0];
      const model = scripted(
        ["fail"],
        ({ prompt }) => broken && prompt[1] && Promise.reject(httpError(401)),
      );
      const tools = { fail: action(() => Promise.reject(new Error(`no ${++count}`))) };
      const handle = await submit(async () => {
        const result = await ask({ ...loop, model, tools });
        if ("fullStream" in result)
          for await (const part of result.fullStream) if (part.type === "error") throw part.error;
        return result.text;
      }, 2);
      await assert.rejects(handle.result(), /AI_APICallError: scripted/);
      broken = false;
      await handle.resume();
      assert.equal(await handle.result(), "error-text:Error: no 1");
    }
  },

  async "a resume repeats the tools of an outage that no model has heard of"({ submit }) {
    let [broken, paid, mailed] = [true, 0, 0];
    const model = scripted(
      ["pay", "mail", "pay"],
      ({ prompt }) => broken && prompt[1] && Promise.reject(httpError(401)),
    );
    const pay = action(() => (broken ? Promise.reject(httpError(503)) : (paid++, "paid")));
    const mail = action(() => (mailed++, "sent"));
    const handle = await submit(
      async () => (await generate({ ...loop, model, tools: { pay, mail } })).text,
      2,
    );
    await assert.rejects(handle.result(), /scripted/);
    broken = false;
    await handle.resume();
    assert.deepEqual(
      [await handle.result(), paid, mailed],
      ["text:paid,text:sent,text:paid", 2, 1],
    );
  },

  async "a resume repeats such tools inside sub-agents and steps"({ submit }) {
    let [broken, paid] = [true, 0];
    const ask = async (tool: ReturnType<typeof action>) => {
      const model = scripted(
        ["tool", "tool"],
        ({ prompt }) => broken && prompt[1] && Promise.reject(httpError(401)),
      );
      return (await generate({ ...loop, model, tools: { tool } })).text;
    };
    const pay = action(() => (broken ? Promise.reject(httpError(503)) : (paid++, "paid")));
    const handle = await submit(
      (run) => run.step("chat", () => ask(action(() => ask(pay))), { tries: 1 }),
      1,
    );
    await assert.rejects(handle.result(), /scripted/);
    broken = false;
    await handle.resume();
    assert.deepEqual(
      [String(await handle.result()).replaceAll("text:", ""), paid],
      ["paid,paid,paid,paid", 4],
    );
  },

  async "a lost response is repeated only by a tool that uses its key"({ call }) {
    const keys: string[] = [];
    const errors = [httpError(504), httpError(409)];
    const pay = action(() => {
      keys.push(currentCall()!.idempotencyKey);
      return errors.length ? Promise.reject(errors.shift()!) : "paid";
    });
    const tools = { pay, search: action(() => Promise.reject(httpError(504))) };
    const text = await call(
      async () => (await generate({ ...loop, model: scripted(["pay", "search"]), tools })).text,
    );
    assert.match(String(text), /^text:paid,error-text/);
    assert.deepEqual([keys.length, new Set(keys).size], [3, 1]);
  },

  async "a tool that times out after an inner payment is repeated"({ call }) {
    let [tries, paid] = [0, 0];
    const text = await call(async (run) => {
      const pay = action(
        async () => {
          await run.effect("pay", () => ++paid);
          return ++tries === 1 ? never() : "paid";
        },
        { metadata: { caxton: { timeout: "1s" } } },
      );
      return (await generate({ ...loop, model: scripted(["pay"]), tools: { pay } })).text;
    });
    assert.deepEqual([text, paid], ["text:paid", 1]);
  },

  async "a tool that times out after its sub-agent's held payment is repeated"({ call }) {
    let [tries, paid] = [0, 0];
    const text = await call(async () => {
      const pay = action(() => ++paid, { metadata: { caxton: { holdFor: "ops" } } });
      const delegate = action(
        async () => {
          await generate({ ...loop, model: scripted(["pay"]), tools: { pay } });
          return ++tries === 1 ? never() : "paid";
        },
        { metadata: { caxton: { timeout: "2s" } } },
      );
      return (await generate({ ...loop, model: scripted(["delegate"]), tools: { delegate } })).text;
    });
    assert.deepEqual([text, paid], ["text:paid", 1]);
  },

  async "a person is asked again if the repeat of a keyed call meets an outage"({ submit }) {
    const errors = [httpError(504), httpError(503)];
    const pay = action(
      () =>
        // The second try fails before it reads its key.
        (errors.length === 1 || currentCall()!.idempotencyKey) && errors.length
          ? Promise.reject(errors.shift()!)
          : "paid",
      { metadata: { caxton: { holdFor: "ops" } } },
    );
    const handle = await submit(
      async () => (await generate({ ...loop, model: scripted(["pay"]), tools: { pay } })).text,
      1,
    );
    for (let asked = 0; asked < 2; asked++) await handle.answer(await handle.question(), "repeat");
    assert.equal(await handle.result(), "text:paid");
  },

  async "a resume does not start a held tool again"({ submit }) {
    let [broken, paid] = [true, 0];
    const down = scripted([], () => Promise.reject(httpError(401)));
    const sub = action(async () => (paid++, (await generate({ ...loop, model: down })).text));
    const model = scripted(
      ["sub"],
      ({ prompt }) => broken && prompt[1] && Promise.reject(httpError(401)),
    );
    const tools = { sub: { ...sub, metadata: { caxton: { holdFor: "ops" } } } };
    const handle = await submit(async () => (await generate({ ...loop, model, tools })).text, 1);
    await assert.rejects(handle.result(), /scripted/);
    broken = false;
    await handle.resume();
    assert.match(String(await handle.result()), /^error-text/);
    assert.equal(paid, 1);
  },

  async "long: a resume continues the sub-agents of an outage"({ submit }) {
    let [broken, paid] = [true, 0];
    const failing = (tools: string[]) =>
      scripted(tools, ({ prompt }) => broken && prompt[1] && Promise.reject(httpError(401)));
    const pay = action(() => (paid++, "paid"));
    const sub = action(
      async () => (await generate({ ...loop, model: failing(["pay"]), tools: { pay } })).text,
    );
    const handle = await submit(
      async () =>
        (await generate({ ...loop, model: failing(["sub", "sub"]), tools: { sub } })).text,
      1,
    );
    await assert.rejects(handle.result(), /scripted/);
    broken = false;
    await handle.resume();
    assert.deepEqual([await handle.result(), paid], ["text:text:paid,text:text:paid", 2]);
  },

  async "long: an error after an interruption is not reported as the tool's failure"({ server }) {
    const keys: string[] = [];
    const pay = action(() => {
      const count = keys.push(currentCall()!.idempotencyKey);
      return count === 1 ? never() : count === 2 ? Promise.reject(httpError(409)) : "paid";
    });
    const app = new App();
    const task = app.task(
      "interrupted",
      async (run) =>
        (
          await callers.run(run, () =>
            generate({ ...loop, model: scripted(["pay"]), tools: { pay } }),
          )
        ).text,
    );
    const worker = await server.serve(app, { grace: 0 });
    const handle = await task.submit();
    await until(() => keys.length);
    await worker.stop();
    await server.serve(app);
    assert.deepEqual([await handle.result(), new Set(keys).size], ["text:paid", 1]);
  },

  async "the guard applies only to runs with a durable agent"({ call }) {
    const settings = { ...loop, model: scripted() };
    assert.equal(await call(async () => (await ai.generateText(settings)).text), "go ");
    await assert.rejects(
      call(() => ai.generateText(settings).then(() => generate(settings))),
      /durable\(\)/,
    );
  },
});
