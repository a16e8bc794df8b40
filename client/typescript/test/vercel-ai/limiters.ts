import assert from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import * as ai from "ai";
import { callOf, durable } from "caxton-sdk/vercel-ai";
import { z } from "zod";
import { action, loop, scripted } from "../scripted-ai.js";
import { cases, replay } from "../serving.js";
import { output } from "./fixtures.js";

cases(0, {
  async "a queue that runs jobs in another run's context mixes nothing up"({ submit }) {
    let first: AsyncResource | undefined;
    const limit = <T>(job: () => T) => (first ??= new AsyncResource("queue")).runInAsyncScope(job);
    const keys: string[] = [];
    const checks = ["ann", "bob", "cy"].map(async (prompt) => {
      const pay = ai.tool({
        inputSchema: z.object({}),
        execute: (_, context) =>
          limit(() => {
            keys.push(callOf(context)!.idempotencyKey);
            return durable(context, ai.streamText)({ model: scripted(), prompt }).text;
          }),
      });
      const handle = await submit(async (run) => {
        await limit(
          () =>
            durable(run, ai.streamText)({ ...loop, model: scripted(["pay"]), tools: { pay } }).text,
        );
        await limit(() => run.effect("fee", (call) => keys.push(call.idempotencyKey)));
        const name = await limit(() => run.step("name", () => prompt));
        limit(() => run.say(` ${name}`));
        replay(run);
      });
      await handle.result();
      assert.equal(await output(handle), `go text:${prompt} ${prompt}`);
    });
    await Promise.all(checks);
    assert.deepEqual([keys.length, new Set(keys).size], [6, 6]);
  },

  async "a tool must name itself as the caller"({ call }) {
    const result = call((run) => {
      const generate = durable(run, ai.generateText);
      const sub = action(() => generate({ ...loop, model: scripted() }));
      return generate({ ...loop, model: scripted(["sub"]), tools: { sub } });
    });
    await assert.rejects(result, /durable\(context/);
  },
});
