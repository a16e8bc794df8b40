import assert from "node:assert/strict";
import { generateText, type ToolSet } from "ai";
import { App, EffectUnknown, RetryAfter } from "caxton-sdk";
import { durable } from "caxton-sdk/vercel-ai";
import { action, httpError, loop, scripted } from "../scripted-ai.js";
import { cases, gate } from "../serving.js";
import { until } from "../until.js";
import { generate, wrap } from "./fixtures.js";

interface Internals {
  live: {
    history: { entries: Map<string, { key: string; outcome: number }> };
    scheduler: { fail(error: Error): void };
  };
}

const started = gate();
const ended = gate();

cases(0, {
  async "the changes of a failing tool do not renew the attempts"({ server }) {
    const app = new App();
    let attempts = 0;
    const task = app.task("doubtful", { backoff: 0 }, async (run) => {
      const notes = [++attempts];
      const pay = action(() => (notes.push(0), Promise.reject(new EffectUnknown("no response"))));
      await durable(run, generateText, { toolOptions: { tries: 1, backoff: 0 } })({
        ...loop,
        model: scripted(["pay"]),
        tools: { pay },
      });
    });
    await server.serve(app);
    await assert.rejects((await task.submit()).result({ timeout: "30s" }), /no response/);
    assert.equal(attempts, 5);
  },

  async "the model learns of an outage in a sub-agent that was interrupted"({ call }) {
    const down = scripted([], () => Promise.reject(httpError(503)));
    const result = await call(async (run) => {
      const sub = action(async () => {
        // Without a cache, the tool starts again after this wait.
        await run.sleep("nap", "1s");
        return (await generate({ ...loop, model: down, maxRetries: 0 })).text;
      });
      return (await generate({ ...loop, model: scripted(["sub"]), tools: { sub } })).text;
    });
    assert.match(String(result), /^error-text:.*scripted/);
  },

  async "a waiting tool of a sub-agent does not keep its attempt from ending"({ call }) {
    const ask = async (tools: ToolSet) =>
      (await generate({ ...loop, model: scripted(Object.keys(tools)), tools })).text;
    const failing = call((run) => {
      const wait = action(() => run.signal("never"));
      const fail = action(() => run.effect("large", () => "x".repeat(2_000_000)));
      return ask({ sub: action(() => ask({ wait, fail })) });
    });
    await assert.rejects(failing, /unusable/);
  },

  async "a result is recorded after those whose changes it contains"({ call }) {
    const order = await call(async (run) => {
      const notes: string[] = [];
      // A large result takes several writes.
      const large = action(() => (notes.push("large"), "x".repeat(3_000_000)));
      const small = action(async () => (await until(() => notes.length), notes.push("small")));
      await generate({
        ...loop,
        stopWhen: () => true,
        model: scripted(["large", "small"]),
        tools: { large, small },
      });
      return [...(run as unknown as Internals).live.history.entries.values()]
        .sort((a, b) => a.outcome - b.outcome)
        .flatMap(({ key }) => /^agent-1\/(large|small)[^/]*$/.exec(key)?.[1] ?? []);
    });
    assert.deepEqual(order, ["large", "small"]);
  },

  async "a try does not wait for the records of earlier tries"({ call }) {
    const result = await call(async () => {
      const notes: number[] = [];
      const flaky = action(async () => {
        await new Promise((resolve) => setTimeout(resolve, 5));
        if (notes.push(1) < 3) throw new Error("down");
        return "done";
      });
      // That wait would last five seconds, and so end in this timeout.
      const toolOptions = { tries: 3, backoff: 0, timeout: "4s" } as const;
      return (
        await wrap(generateText, { toolOptions })({
          ...loop,
          model: scripted(["flaky"]),
          tools: { flaky },
        })
      ).text;
    });
    assert.equal(result, "text:done");
  },

  async "tools that outlive their attempt record their own changes, and only those"({ call }) {
    const result = await call(async (run) => {
      const state = { busy: false, seen: 0, turns: 0 };
      const quick = action(async () => {
        await started.opened;
        (run as unknown as Internals).live.scheduler.fail(new RetryAfter(0));
        ended.open();
        await new Promise(setImmediate);
        return Object.assign(state, { seen: 1 }).seen;
      });
      const slow = action(async () => {
        Object.assign(state, { busy: true });
        started.open();
        await until(() => state.seen);
        return (state.busy = false);
      });
      try {
        await Promise.all([
          generate({ ...loop, model: scripted(["quick", "slow"]), tools: { quick, slow } }),
          run.sleep("beside", "1s"),
          ended.opened.then(() => run.step("late", () => 1)),
        ]);
      } finally {
        state.turns++;
      }
      return [run.attempt, state];
    });
    assert.deepEqual(result, [2, { busy: false, seen: 1, turns: 1 }]);
  },
});
