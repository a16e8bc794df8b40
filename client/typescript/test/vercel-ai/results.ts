import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import * as ai from "ai";
import { type Run } from "caxton-sdk";
import { z } from "zod";
import { action, httpError, loop, scripted } from "../scripted-ai.js";
import { responsesModel } from "../scripted-responses.js";
import { cases, replay, untilSuspended } from "../serving.js";
import { until } from "../until.js";
import { generate, interrupt, never, wrap } from "./fixtures.js";

cases(0, {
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

  async "Retry-After and budgets are durable waits, and usage is charged once"({ submit, server }) {
    let count = 0;
    const model = scripted(
      [],
      () => count++ || Promise.reject(httpError(429, { "retry-after": "600" })),
    );
    const units = ["tokens", "cents"];
    const metered = wrap(ai.streamText, {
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

  async "long: a fork repeats and charges only the calls from its key on"({ submit, server }) {
    const units = ["input_tokens", "output_tokens", "requests"];
    for (const unit of units)
      await server.http("budgets/put", { limit: { key: "fork", unit, amount: 5000 } });
    const spent = async () =>
      [
        ...JSON.stringify(await server.http("budgets/list")).matchAll(/"fork".*?"spent":"(\d+)"/g),
      ].map(([, amount]) => Number(amount));
    let paid = 0;
    const agent = wrap(
      new ai.ToolLoopAgent({ model: scripted(["pay"]), tools: { pay: action(() => ++paid) } }),
      { charges: units.map((unit) => ({ budget: "fork", unit, amount: 100 })) },
    );
    const handle = await submit(
      async (run) => (await agent.generate({ prompt: "go" }).finally(() => replay(run))).text,
    );
    assert.deepEqual([await handle.result(), await spent()], ["json:1", [14, 6, 200]]);
    const late = await handle.fork("agent-1/model-2");
    assert.deepEqual([await late.result(), await spent()], ["json:1", [21, 9, 300]]);
    const early = await handle.fork("agent-1/model-1");
    assert.deepEqual([await early.result(), await spent()], ["json:2", [35, 15, 500]]);
  },

  async "long: the Responses API gets the same requests after a replay"({ call }) {
    for (const method of ["generate", "stream"] as const)
      for (const store of [true, false]) {
        const requests: unknown[] = [];
        const ask = async (run?: Run) => {
          const agent = new ai.ToolLoopAgent({
            model: responsesModel(requests),
            providerOptions: { openai: { store } },
            tools: {
              pay: ai.dynamicTool({
                inputSchema: z.object({}),
                execute: () => ({ at: new Date(5) }),
              }),
            },
            output: ai.Output.object({ schema: z.object({ n: z.number() }) }),
            onStepEnd: () => run && interrupt(run),
          });
          const result = await wrap(agent)[method]({ prompt: "go" });
          return JSON.stringify([
            await result.output,
            await result.totalUsage,
            await result.responseMessages,
          ]);
        };
        const [expected, plain] = [await ask(), requests.splice(0)];
        assert.deepEqual([await call(ask), requests], [expected, plain]);
        assert.match(JSON.stringify(plain[1]), store ? /rs_1/ : /sealed/);
      }
  },
});
