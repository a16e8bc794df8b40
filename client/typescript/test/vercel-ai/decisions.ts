import assert from "node:assert/strict";
import * as ai from "ai";
import { action, loop, scripted } from "../scripted-ai.js";
import { cases, replay } from "../serving.js";
import { generate, interrupt, stream } from "./fixtures.js";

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

  async "a new decision is not made from a variable that a skipped tool had set"({ call }) {
    for (const option of ["stopWhen", "prepareStep", "toolApproval"] as const) {
      let paid = 0;
      const result = call((run) => {
        const state = { total: 0 };
        const spent = () => state.total > 0;
        const callbacks = {
          stopWhen: () => spent(),
          prepareStep: () => ({ temperature: state.total }),
          toolApproval: () => (spent() ? "denied" : "approved"),
        };
        return generate({
          ...loop,
          model: insisting(),
          tools: { pay: action(() => (state.total += ++paid)) },
          onStepEnd: () => interrupt(run),
          [option]: callbacks[option],
        });
      });
      await assert.rejects(result, /reads 'state.total', which tool 'pay' changed/, option);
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
