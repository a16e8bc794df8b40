import assert from "node:assert/strict";
import { randomBytes, randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import * as ai from "ai";
import { App, EffectUnknown, type Handle } from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";
import { currentCall, durable } from "caxton-sdk/vercel-ai";
import { z } from "zod";
import { action, httpError, loop, scripted } from "./scripted-ai.js";
import { cases, gate, replay, untilSuspended } from "./serving.js";
import { until } from "./until.js";

const generate = durable(ai.generateText);
const stream = durable(ai.streamText);
const never = () => new Promise(() => undefined);
const io = () => readFile("package.json");
const timedOut = () => Promise.reject(new DOMException("late", "TimeoutError"));

async function output(handle: Handle) {
  let all = "";
  for await (const { text, replaces } of handle.follow()) all = replaces ? text : all + text;
  return all;
}

async function questions(handle: Handle, count: number) {
  const keys = async () => (await handle.history()).filter(({ kind }) => kind === "question");
  await until(async () => (await keys()).length === count);
  const asked = await Promise.all((await keys()).map(({ key }) => handle.question(key)));
  return asked.sort((a, b) => a.text.localeCompare(b.text));
}

test("outside a run nothing changes, and bad options are rejected", async () => {
  assert.equal((await generate({ model: scripted(), prompt: "hi" })).text, "hi");
  assert.throws(() => durable(ai.embed), /run\.effect/);
  assert.throws(() => durable(durable(new ai.ToolLoopAgent({ model: scripted() }))), /already/);
  assert.throws(() => durable(ai.generateText, { toolOptions: { tries: 0 } }), /tries/);
  assert.throws(() => durable(ai.generateText, { charge: [] } as object), /charge/);
});

/** Every customer makes the same request, and only the tool's closure knows who is paid. */
function refunds(asAgent = false) {
  const paid: string[] = [];
  const refund = async (customer: string, reads: number, prompt = "refund my order") => {
    while (reads--) await io();
    const tools = { pay: action(() => (paid.push(customer), customer)) };
    const settings = { stopWhen: loop.stopWhen, model: scripted(["pay"]), tools };
    const { text } = await (asAgent
      ? durable(new ai.ToolLoopAgent(settings)).generate({ prompt })
      : generate({ ...settings, prompt }));
    return text.replace("text:", "");
  };
  return { paid, refund };
}
const customers = ["ann", "bob"];

cases(0, {
  async "long: a replay stops where the agent stopped"({ call }) {
    for (const ask of [generate, stream]) {
      const model = scripted(["end"]);
      await call(async (run) => {
        let done = false;
        const tools = { end: action(() => (done = true)) };
        await (
          await ask({ ...loop, model, tools, stopWhen: [() => done] })
        ).text;
        replay(run);
      });
      assert.equal(model.doGenerateCalls.length + model.doStreamCalls.length, 1);
    }
  },

  async "long: a changed prepareStep replays, but makes no new call"({ call }) {
    const ask = (steps: number) =>
      call(async (run) => {
        const { toolResults } = await generate({
          ...loop,
          model: scripted(["pay"]),
          tools: { pay: action(() => "paid") },
          stopWhen: ai.isStepCount(steps),
          prepareStep({ stepNumber }) {
            if (stepNumber) replay(run);
            return { activeTools: run.attempt === 1 ? ["pay"] : [] };
          },
        });
        replay(run);
        return toolResults[0]?.output;
      });
    assert.equal(await ask(1), "paid");
    await assert.rejects(ask(2), /prepareStep chose/);
  },

  async "long: a tool that changes a context is rejected, also after a resume"({ submit }) {
    let count = 0;
    const handle = await submit(async () => {
      const cart: number[] = [];
      const tools = { add: action(() => cart.push(++count)) };
      await generate({ ...loop, model: scripted(["add"]), tools, runtimeContext: { cart } });
    });
    await assert.rejects(handle.result(), /while tool 'add' ran/);
    await handle.resume();
    await assert.rejects(handle.result(), /while tool 'add' ran/);
    assert.equal(count, 1);
  },

  async "long: code after a stream does not run when the handler leaves"({ submit, server }) {
    const tools = { pay: action(() => "paid", { needsApproval: true }) };
    const agent = durable(new ai.ToolLoopAgent({ model: scripted(["pay"]), tools }));
    for (const way of ["text", "ui", "consume"]) {
      let ends = 0;
      const handle = await submit(async () => {
        const result = await agent.stream({ prompt: "go" });
        if (way === "consume") await result.consumeStream();
        else
          for await (const part of way === "ui" ? result.toUIMessageStream() : result.textStream)
            assert(part);
        ends++;
      });
      const question = await handle.question();
      await untilSuspended(server, handle);
      await handle.answer(question, true);
      await handle.result();
      assert.equal(ends, 1, way);
    }
  },

  async "long: an aborted stream delivers its text so far in each pass"({ call }) {
    const texts: string[] = [];
    const words = [..."the text so far"];
    await call(async (run) => {
      const controller = new AbortController();
      const model = scripted();
      const parts = [
        { type: "text-start", id: "t" },
        ...words.splice(0).map((delta) => ({ type: "text-delta", id: "t", delta })),
      ];
      const pull = (out: ReadableStreamDefaultController) => {
        if (!parts.length) controller.abort();
        controller.signal.throwIfAborted();
        out.enqueue(parts.shift());
      };
      model.doStream = () =>
        Promise.resolve({ stream: new ReadableStream({ pull }, { highWaterMark: 0 }) });
      let text = "";
      for await (const part of stream({
        ...loop,
        model,
        streamRetries: 1,
        abortSignal: controller.signal,
      }).fullStream)
        text += part.type === "text-delta" ? part.text : part.type === "abort" ? "!" : "";
      texts.push(text);
      replay(run);
    });
    assert.deepEqual(texts, ["the text so far!", "the text so far!"]);
  },

  async "equal requests that start in another order keep their records"({ call }) {
    for (const asAgent of [false, true]) {
      const { paid, refund } = refunds(asAgent);
      const texts = await call((run) =>
        Promise.all(
          customers.map((each, n) => refund(each, n + 1 === run.attempt ? 1 : 9)),
        ).finally(() => replay(run)),
      );
      assert.deepEqual([texts, paid.sort()], [customers, customers]);
    }
  },

  async "long: an equal request that had not started leaves its sibling's record alone"({ call }) {
    for (const nested of [false, true]) {
      const { paid, refund } = refunds();
      const texts = await call((run) => {
        const both = () =>
          Promise.all([refund("ann", 9), run.attempt > 1 && refund("bob", 1)]).finally(() =>
            replay(run),
          );
        return nested ? run.step("outer", both) : both();
      });
      assert.deepEqual([texts, paid], [customers, customers]);
    }
  },

  async "long: changed prompts do not swap records after reading files"({ call }) {
    const { refund } = refunds();
    const texts = await call(async (run) => {
      await run.step("first", () => 1);
      const ask = (each: string, n: number) =>
        refund(each, n + 1 === run.attempt ? 1 : 9, randomUUID());
      return Promise.all(customers.map(ask)).finally(() => replay(run));
    });
    assert.deepEqual(texts, customers);
  },

  async "long: equal requests may follow each other or start together"({ call }) {
    for (const asAgent of [false, true])
      for (const inTool of [false, true]) {
        const { paid, refund } = refunds(asAgent);
        const texts = await call(async (run) => {
          const all = async () => {
            const texts = [await refund("a", 0), await refund("b", 1), await refund("c", 1)];
            await io();
            texts.push(...(await Promise.all([refund("d", 0), refund("e", 0)])));
            replay(run);
            return texts.join("");
          };
          if (!inTool) return all();
          const tools = { all: action(all) };
          return (await generate({ ...loop, model: scripted(["all"]), tools })).text.slice(5);
        });
        assert.deepEqual([texts, paid.length], ["abcde", 5]);
      }
  },

  async "long: equal requests whose branches are unknown are rejected"({ call }) {
    const { refund } = refunds();
    const unawaited = call(async () => {
      const [ann, bob] = [refund("ann", 9), refund("bob", 1)];
      return [await ann, await bob];
    });
    await assert.rejects(unawaited, /equal requests/);
    const cached = call((run) => {
      const reads = run.attempt === 1 ? 1 : 0;
      return Promise.all([refund("ann", 9 * reads), refund("bob", reads)]).finally(() =>
        replay(run),
      );
    });
    await assert.rejects(cached, /equal requests/);
  },

  async "a tool may return an error that it has caught"({ call }) {
    const error = Object.assign(new RangeError("too late"), { code: 7 });
    const tools = { pay: action(() => ({ error })) };
    const ask = async () => {
      const { toolResults } = await generate({ ...loop, model: scripted(["pay"]), tools });
      const output = toolResults[0]!.output as { error: Error };
      return [JSON.stringify(output), String(output.error)];
    };
    assert.deepEqual(await call((run) => ask().finally(() => replay(run))), await ask());
  },

  async "streamRetries repeats a stream that breaks"({ call }) {
    const model = scripted();
    let count = 0;
    model.doStream = () => {
      count++;
      const part = { type: "error", error: new Error("broken") } as const;
      return Promise.resolve({ stream: new ReadableStream({ start: (out) => out.enqueue(part) }) });
    };
    const quick = durable(ai.streamText, { modelOptions: { backoff: 0 } });
    await call(() => quick({ ...loop, model, streamRetries: 2, onError() {} }).consumeStream());
    assert.equal(count, 3);
  },

  async "an error after EffectUnknown is not reported as the tool's failure"({ call }) {
    const errors = [new EffectUnknown("no response"), httpError(409)];
    const pay = action(() => (errors.length ? Promise.reject(errors.shift()!) : "paid"), {
      metadata: { caxton: { backoff: 0 } },
    });
    const ask = () => generate({ ...loop, model: scripted(["pay"]), tools: { pay } });
    assert.equal(await call(async () => (await ask()).text), "text:paid");
  },

  async "approvals delay neither each other nor other tools, and unwinding stays hidden"({
    submit,
    server,
  }) {
    const done: number[] = [];
    const seen: string[] = [];
    const work = action(({ n }) => (done.push(n), "ok"));
    const model = scripted(["pay", "pay", "work"]);
    let checks = 0;
    const handle = await submit(
      () =>
        stream({
          ...loop,
          model,
          tools: { work, pay: work },
          toolApproval: {
            pay: () => (++checks > 2 ? "approved" : { type: "user-approval", reason: "Big." }),
          },
          onToolExecutionEnd: ({ toolOutput }) => void seen.push(JSON.stringify(toolOutput)),
        }).text,
    );
    const [first, second] = await questions(handle, 2);
    assert.equal(second!.text, 'Allow pay({"n":1})? Big.');
    await untilSuspended(server, handle);
    await handle.answer(second!, true);
    await until(() => done.length === 2);
    await handle.answer(first!, false, { note: "Too much." });
    assert.equal(await output(handle), "go text:ok,text:ok,execution-denied:Too much.");
    assert.deepEqual([done, checks, model.doStreamCalls.length], [[2, 1], 2, 2]);
    assert.doesNotMatch(seen.join(), /HandlerExit/);
  },

  async "a tool gets the input that was approved"({ submit, server }) {
    const inputSchema = z.object({ n: z.number().transform(() => randomUUID()) });
    const pay = action(({ n }) => n, { inputSchema, needsApproval: true });
    const handle = await submit(
      async () => (await generate({ ...loop, model: scripted(["pay"]), tools: { pay } })).text,
    );
    const question = await handle.question();
    await untilSuspended(server, handle);
    await handle.answer(question, true);
    assert(question.permits.includes(String(await handle.result()).slice(5)));
  },

  async "agents that start in another order keep their answers"({ call }) {
    const model = scripted();
    const writer = durable(new ai.ToolLoopAgent({ model }));
    const letters = await call(async (run) => {
      const texts = await Promise.all(
        ["ann", "bob"].map(async (prompt, index) => {
          if (index === run.attempt - 1) await io();
          return (await writer.generate({ prompt })).text;
        }),
      );
      replay(run);
      return texts;
    });
    assert.deepEqual([letters, model.doGenerateCalls.length], [["ann", "bob"], 2]);
  },

  async "an edited prompt, prepareStep's model and structured output replay"({ call }) {
    const model = scripted();
    const ids = new Set();
    const result = await call(async (run) => {
      const { output, response, usage } = await generate({
        model: scripted([], never),
        prepareStep: () => ({ model }),
        prompt: `{"n":${run.attempt}}`,
        output: ai.Output.object({ schema: z.object({ n: z.number() }) }),
      });
      ids.add(response.id + response.timestamp.getTime());
      replay(run);
      return [output.n, usage.totalTokens];
    });
    assert.deepEqual([result, model.doGenerateCalls.length, ids.size], [[1, 10], 1, 1]);
  },

  async "tool results keep their types, also above 1 MiB"({ call }) {
    const value = [new Date(5), new Map([[1n, undefined]]), { $caxton: "parts" }, NaN, null];
    const image = new Uint8Array(randomBytes(900_000));
    let count = 0;
    const read = action(() => (count++, { value, image }), {
      toModelOutput: () => ({ type: "text", value: "" }),
    });
    await call(async (run) => {
      const { toolResults } = await generate({
        ...loop,
        model: scripted(["read"]),
        tools: { read },
      });
      assert.deepEqual(toolResults[0]!.output, { value, image });
      replay(run);
    }, 2);
    assert.equal(count, 1);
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
    const held = durable(ai.streamText, { modelOptions: { holdFor: "support" } });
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
    const quick = durable(ai.generateText, { modelOptions: { timeout: 20, backoff: 0 } });
    for (const model of [scripted([], never), scripted([], timedOut)]) {
      const name = await call((run) =>
        quick({ ...loop, model, maxRetries: 1 }).catch((error: Error) => (replay(run), error.name)),
      );
      assert.deepEqual([name, model.doGenerateCalls.length], ["TimeoutError", 2]);
    }
  },

  async "Retry-After and budgets are durable waits, and usage is charged once"({ submit, server }) {
    let count = 0;
    const model = scripted(
      [],
      () => count++ || Promise.reject(httpError(429, { "retry-after": "600" })),
    );
    const units = ["tokens", "cents"];
    const metered = durable(ai.streamText, {
      charges: () => units.map((unit) => ({ budget: "ai", unit, amount: 100 })),
      units: { cents: ({ usage }) => usage.outputTokens.total! / 2 },
    });
    const handle = await submit(
      async (run) => (await metered({ ...loop, model }).text, replay(run)),
    );
    await untilSuspended(server, handle);
    for (const unit of units)
      await server.http("budgets/put", { limit: { key: "ai", unit, amount: 500 } });
    await until(() => count);
    await server.advance("9m");
    assert.equal(count, 1);
    await server.advance("2m");
    await handle.result();
    assert.match(JSON.stringify(await server.http("budgets/list")), /"spent":"2".*"spent":"10"/);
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
    await assert.rejects(
      call(() => ai.generateText(settings).catch(() => "")),
      /durable\(\)/,
    );
    await assert.rejects(
      call(() => ai.streamText(settings).text),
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

  async "long: a stream that failed at its start can be resumed"({ submit }) {
    let broken = true;
    const model = scripted([], () => broken && Promise.reject(httpError(401)));
    const handle = await submit(() => stream({ ...loop, model }).text, 1);
    await assert.rejects(handle.result());
    broken = false;
    await handle.resume();
    assert.equal(await handle.result(), "go ");
  },

  async "long: text is live, and a broken stream is taken back"({ submit }) {
    const model = scripted();
    const { doStream } = model;
    const heard = gate();
    model.doStream = () => {
      model.doStream = doStream;
      const draft = new ReadableStream({
        async start(controller) {
          controller.enqueue({ type: "text-delta", id: "t", delta: "draft" });
          await heard.opened;
          controller.enqueue({ type: "error", error: httpError(500) });
        },
      });
      return Promise.resolve({ stream: draft });
    };
    const agent = durable(new ai.ToolLoopAgent({ model }));
    const handle = await submit(async () => (await agent.stream({ prompt: "final" })).text);
    for await (const { text } of handle.follow()) if (text === "draft") heard.open();
    assert.deepEqual([await output(handle), await handle.result()], ["final", "final"]);
  },

  async "long: five levels of sub-agents wait for an approval without starting again"({
    submit,
    server,
  }) {
    let starts = 0;
    const level = async (depth: number): Promise<string> => {
      starts++;
      const delegate = action(() => (depth ? level(depth - 1) : "paid"), { needsApproval: !depth });
      return stream({ ...loop, model: scripted(["delegate"]), tools: { delegate } }).text;
    };
    const handle = await submit(() => level(5));
    const question = await handle.question();
    await untilSuspended(server, handle);
    await handle.answer(question, true);
    assert.deepEqual([await output(handle), starts], [`go ${"text:".repeat(6)}paid`, 6]);
  },

  async "long: a prompt that cannot be matched is not paid for again"({ call }) {
    const model = scripted();
    const result = call(async (run) => {
      await run.step("outer", async () => {
        await generate({ model, prompt: randomUUID() });
        replay(run);
      });
    });
    await assert.rejects(result, /another prompt/);
    assert.equal(model.doGenerateCalls.length, 1);
  },

  async "long: an agent that had not started does not take its sibling's record"({ call }) {
    const model = scripted();
    const ids = await call(async (run) => {
      const ask = async (instructions: string) => (
        await io(),
        (await generate({ ...loop, model, instructions })).response.id
      );
      const german = run.attempt > 1 && ask("German");
      const french = await io().then(() => ask("French"));
      assert.equal(await run.step("seen", () => french), french);
      replay(run);
      return [await german, french];
    }, 2);
    assert.deepEqual([new Set(ids as string[]).size, model.doGenerateCalls.length], [2, 2]);
  },

  async "long: instructions may change after unrecorded I/O"({ call }) {
    const model = scripted(["work"]);
    await call(async (run) => {
      await io();
      await generate({
        ...loop,
        model,
        tools: { work: action(() => 1) },
        instructions: randomUUID(),
      });
      await generate({ model, prompt: randomUUID() });
      assert.equal(run.attempt, 3);
    });
    assert.equal(model.doGenerateCalls.length, 3);
  },

  async "long: the caller can handle approvals, smooth a stream and generate objects"({ call }) {
    let paid = 0;
    const model = scripted(["pay"]);
    const json = { model: scripted(), prompt: '{"n":1}', schema: z.object({ n: z.number() }) };
    const settings = {
      model,
      tools: { pay: action(() => `paid ${++paid} time`, { needsApproval: true }) },
    };
    const result = await call(async (run) => {
      const first = await durable(ai.generateText, { approvalOptions: false })({
        ...settings,
        ...loop,
      });
      const { approvalId } = first.content.find((part) => part.type === "tool-approval-request")!;
      const text = await durable(ai.streamText, { says: true })({
        ...settings,
        experimental_transform: ai.smoothStream(),
        messages: [
          ...first.responseMessages,
          {
            role: "tool",
            content: [{ type: "tool-approval-response", approvalId, approved: true }],
          },
        ],
      }).text;
      const objects: unknown[] = [(await durable(ai.generateObject)(json)).object];
      for await (const each of durable(ai.streamObject)(json).partialObjectStream)
        objects[1] = each;
      replay(run);
      return [text, ...objects];
    });
    assert.deepEqual(result, ["text:paid 1 time", { n: 1 }, { n: 1 }]);
    assert.deepEqual([json.model.doGenerateCalls.length, json.model.doStreamCalls.length], [1, 1]);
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
      async () => (await generate({ ...loop, model: scripted(["pay"]), tools: { pay } })).text,
    );
    const worker = await server.serve(app, { grace: 0 });
    const handle = await task.submit();
    await until(() => keys.length);
    await worker.stop();
    await server.serve(app);
    assert.deepEqual([await handle.result(), new Set(keys).size], ["text:paid", 1]);
  },
});

test("concurrent agents pass server.check", { skip: !process.env.CAXTON_LONG_TESTS }, async (t) => {
  const keys = new Set();
  const pay = action(() => (keys.add(currentCall()!.idempotencyKey), "paid"));
  const ask = async (tool: typeof pay) =>
    (await generate({ ...loop, model: scripted(["tool"]), tools: { tool } })).text;
  const task = new App().task("both", () => Promise.all([ask(pay), ask(action(() => ask(pay)))]));
  await (
    await testServer(t)
  ).check(task, undefined, {
    setup: () => keys.clear(),
    invariant: (result) =>
      assert.deepEqual([result, keys.size], [["text:paid", "text:text:paid"], 2]),
  });
});
