import assert from "node:assert/strict";
import * as ai from "ai";
import { action, loop, scripted } from "../scripted-ai.js";
import { cases, replay } from "../serving.js";
import { generate, interrupt, io, stream } from "./fixtures.js";

/** Calls `pay` in every step. */
const insisting = () =>
  ai.wrapLanguageModel({
    model: scripted(["pay"]),
    middleware: {
      transformParams: ({ params }) =>
        Promise.resolve({ ...params, prompt: params.prompt.filter(({ role }) => role === "user") }),
    },
  });

cases(0, {
  async "long: a replay stops where the agent stopped"({ call }) {
    for (const ask of [generate, stream]) {
      const model = scripted(["end"]);
      await call(async (run) => {
        const state = { done: false };
        const tools = { end: action(() => (state.done = true)) };
        await (
          await ask({ ...loop, model, tools, stopWhen: [() => state.done] })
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

  async "a replay repeats what parallel tools changed in place"({ call }) {
    const seen: unknown[] = [];
    await call(async (run) => {
      const cart: number[] = [];
      const state = { total: 0, open: new Set([0, 1, 9]) };
      const add = action(async ({ n }) => {
        cart.push(n);
        await io();
        state.total += Math.random();
        state.open.delete(n);
      });
      await generate({
        ...loop,
        model: scripted(["add", "add", "add"]),
        tools: { add },
        runtimeContext: { state },
      });
      seen.push([cart, state]);
      replay(run);
    });
    assert.deepEqual(seen[1], seen[0]);
  },

  async "long: a replay repeats what the tool of a sub-agent changed"({ call }) {
    const result = await call(async (run) => {
      const sources: number[] = [];
      const tools = { find: action(() => sources.push(7)) };
      const sub = action(
        async () => (await generate({ ...loop, model: scripted(["find"]), tools })).text,
      );
      await generate({ ...loop, model: scripted(["sub"]), tools: { sub } });
      replay(run);
      return sources;
    });
    assert.deepEqual(result, [7]);
  },

  async "long: a replay does not return a variable that a skipped tool had set"({ call }) {
    const result = call(async (run) => {
      let found = 0;
      await generate({
        ...loop,
        model: scripted(["find"]),
        tools: { find: action(() => (found = 7)) },
        stopWhen: () => found > 0,
      });
      replay(run);
      return found;
    });
    await assert.rejects(result, /assigned 'found'/);
  },

  async "long: prepareStep may put the time in its instructions"({ call }) {
    await call(async (run) => {
      await generate({
        ...loop,
        model: insisting(),
        tools: { pay: action(() => 1) },
        prepareStep({ stepNumber }) {
          if (stepNumber === 2) replay(run);
          return stepNumber ? { instructions: String(performance.now()) } : {};
        },
      });
    });
  },

  async "a new decision is not made from a variable that a skipped tool had set"({ call }) {
    for (const option of ["stopWhen", "prepareStep", "toolApproval"] as const) {
      let paid = 0;
      const result = call((run) => {
        let total = 0;
        const spent = () => total > 0;
        const callbacks = {
          stopWhen: () => spent(),
          prepareStep: () => ({ temperature: total }),
          toolApproval: () => (spent() ? "denied" : "approved"),
        };
        return generate({
          ...loop,
          model: insisting(),
          tools: { pay: action(() => (total += ++paid)) },
          onStepEnd: () => interrupt(run),
          [option]: callbacks[option],
        });
      });
      await assert.rejects(result, /tool 'pay' assigned 'total'/, option);
      assert.equal(paid, 1);
    }
  },

  async "long: callbacks may share a log, names and variables that a replay keeps"({ call }) {
    let paid = 0;
    await call(async (run) => {
      const log: string[] = [];
      const steps: number[] = [];
      const counts = { tools: 0, steps: 0 };
      await generate({
        ...loop,
        model: insisting(),
        tools: { pay: action(() => [log.push("pay"), steps.push(++paid), counts.tools++]) },
        prepareStep: () => (log.push("step"), { instructions: "Keep a log." }),
        onStepEnd: () => (++counts.steps === 2 ? interrupt(run) : undefined),
        stopWhen: ({ steps }) => steps.length > 9 || paid > 9 || counts.steps === 4,
      });
      assert.equal(run.attempt, 2);
    });
    assert.equal(paid, 4);
  },
});
