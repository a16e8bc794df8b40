import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import * as ai from "ai";
import { App } from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";
import { callers } from "../callers.js";
import { action, loop, scripted } from "../scripted-ai.js";
import { cases, replay } from "../serving.js";
import { currentCall, generate, io, wrap } from "./fixtures.js";

/** Every customer makes the same request, and only the tool's closure knows who is paid. */
function refunds(asAgent = false) {
  const paid: string[] = [];
  const refund = async (customer: string, reads: number, prompt = "refund my order") => {
    while (reads--) await io();
    const tools = { pay: action(() => (paid.push(customer), customer)) };
    const settings = { stopWhen: loop.stopWhen, model: scripted(["pay"]), tools };
    const { text } = await (asAgent
      ? wrap(new ai.ToolLoopAgent(settings)).generate({ prompt })
      : generate({ ...settings, prompt }));
    return text.replace("text:", "");
  };
  return { paid, refund };
}
const customers = ["ann", "bob"];

cases(0, {
  async "edited prompts keep their records unless they have also moved"({ call }) {
    for (const order of [
      ["ann", "bob"],
      ["bob", "ann"],
      ["eve", "ann"],
    ]) {
      const texts = call(async (run) => {
        const model = scripted([]);
        for (const [n, name] of (run.attempt === 1 ? customers : order).entries())
          await generate({
            model,
            prompt: `${run.attempt === 1 ? "Pay" : "Please refund"} ${name} (${n})`,
          });
        replay(run);
        return "done";
      });
      if (order[0] === "ann") assert.equal(await texts, "done");
      else await assert.rejects(texts, /other prompts in another order/);
    }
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
    await assert.rejects(cached, /cannot tell/);
  },

  async "agents that start in another order keep their answers"({ call }) {
    const model = scripted();
    const writer = wrap(new ai.ToolLoopAgent({ model }));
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

  async "long: a renamed agent or tool is not paid for again"({ call }) {
    for (const renamed of ["agent", "tool"]) {
      let paid = 0;
      const result = call(async (run) => {
        const name = (old: string) => (old === renamed && run.attempt > 1 ? "new" : old);
        await wrap(ai.generateText, { name: name("agent") })({
          ...loop,
          model: scripted([name("tool")]),
          tools: { [name("tool")]: action(() => ++paid) },
        });
        replay(run);
      });
      await assert.rejects(result, /Restore (its|that) name/);
      assert.equal(paid, 1);
    }
  },
});

test("concurrent agents pass server.check", { skip: !process.env.CAXTON_LONG_TESTS }, async (t) => {
  const keys = new Set();
  const pay = action(() => (keys.add(currentCall()!.idempotencyKey), "paid"));
  const ask = async (tool: typeof pay) =>
    (await generate({ ...loop, model: scripted(["tool"]), tools: { tool } })).text;
  const task = new App().task("both", (run) =>
    callers.run(run, () => Promise.all([ask(pay), ask(action(() => ask(pay)))])),
  );
  await (
    await testServer(t)
  ).check(task, undefined, {
    setup: () => keys.clear(),
    invariant: (result) =>
      assert.deepEqual([result, keys.size], [["text:paid", "text:text:paid"], 2]),
  });
});

test(
  "parallel tools that append pass server.check",
  { skip: !process.env.CAXTON_LONG_TESTS },
  async (t) => {
    const names = ["a", "b", "c", "d"];
    const task = new App().task("notes", (run) =>
      callers.run(run, async () => {
        const notes: string[] = [];
        const note = (name: string, i: number) =>
          action(async () => {
            await new Promise((resolve) => setTimeout(resolve, 3 * i));
            notes.push(name);
            return "noted";
          });
        const tools = Object.fromEntries(names.map((name, i) => [name, note(name, i)]));
        const sub = action(
          async () => (await generate({ ...loop, model: scripted(["c", "d"]), tools })).text,
        );
        await generate({ ...loop, model: scripted(["a", "b", "sub"]), tools: { ...tools, sub } });
        const held = async () => {
          const own: string[] = [];
          await generate({
            ...loop,
            model: scripted(["e"]),
            tools: { e: action(() => own.push("e")) },
          });
          return own;
        };
        assert.deepEqual(await run.effect("held", held, { holdFor: "ops" }), ["e"]);
        return notes;
      }),
    );
    await (
      await testServer(t)
    ).check(task, undefined, { invariant: (notes) => assert.deepEqual(notes.toSorted(), names) });
  },
);

test("a tool that appends passes server.check beside one that fails", async (t) => {
  const task = new App().task("notes", (run) =>
    callers.run(run, async () => {
      const notes: string[] = [];
      const note = (name: string) =>
        action(async () => {
          await new Promise((resolve) => setTimeout(resolve, name === "a" ? 10 : 200));
          if (name === "b") throw new Error("no such item");
          notes.push(name);
          return "noted";
        });
      await generate({
        ...loop,
        model: scripted(["a", "b"]),
        tools: { a: note("a"), b: note("b") },
      });
      return notes;
    }),
  );
  const server = await testServer(t);
  await server.check(task, undefined, { invariant: (notes) => assert.deepEqual(notes, ["a"]) });
});
