import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import * as ai from "ai";
import { type Handle } from "caxton-sdk";
import { z } from "zod";
import { action, loop, scripted } from "../scripted-ai.js";
import { cases, replay, untilSuspended } from "../serving.js";
import { until } from "../until.js";
import { generate, output, stream, wrap } from "./fixtures.js";

async function questions(handle: Handle, count: number) {
  const keys = async () => (await handle.history()).filter(({ kind }) => kind === "question");
  await until(async () => (await keys()).length === count);
  const asked = await Promise.all((await keys()).map(({ key }) => handle.question(key)));
  return asked.sort((a, b) => a.text.localeCompare(b.text));
}

cases(0, {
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
    // Calls with the same id are reported in the order in which their results were recorded.
    await until(() => seen.some((each) => each.includes('{"n":1}')));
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

  async "long: the caller can handle approvals, smooth a stream and generate objects"({ call }) {
    let paid = 0;
    const model = scripted(["pay"]);
    const json = { model: scripted(), prompt: '{"n":1}', schema: z.object({ n: z.number() }) };
    const settings = {
      model,
      tools: { pay: action(() => `paid ${++paid} time`, { needsApproval: true }) },
    };
    const result = await call(async (run) => {
      const first = await wrap(ai.generateText, { approvalOptions: false })({
        ...settings,
        ...loop,
      });
      const { approvalId } = first.content.find((part) => part.type === "tool-approval-request")!;
      const text = await wrap(ai.streamText, { says: true })({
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
      const objects: unknown[] = [(await wrap(ai.generateObject)(json)).object];
      for await (const each of wrap(ai.streamObject)(json).partialObjectStream) objects[1] = each;
      replay(run);
      return [text, ...objects];
    });
    assert.deepEqual(result, ["text:paid 1 time", { n: 1 }, { n: 1 }]);
    assert.deepEqual([json.model.doGenerateCalls.length, json.model.doStreamCalls.length], [1, 1]);
  },

  async "a returned request keeps its id in a replay"({ call }) {
    const pay = action(() => 1, { needsApproval: true });
    const settings = {
      model: scripted(["pay", "remote"]),
      tools: { pay, remote: { inputSchema: pay.inputSchema, needsApproval: true } },
    };
    const agent = wrap(new ai.ToolLoopAgent(settings), { approvalOptions: false });
    const seen: string[] = [];
    await call(async (run) => {
      for (const method of ["generate", "stream"] as const) {
        const result = await agent[method]({ prompt: "go" });
        for (const part of await result.content)
          if (part.type === "tool-approval-request") {
            seen.push(part.approvalId);
            assert(JSON.stringify(await result.responseMessages).includes(part.approvalId));
          }
      }
      replay(run);
    });
    // Without streaming, the AI SDK keeps one request for calls that share an id.
    assert.deepEqual([seen.slice(3), new Set(seen).size], [seen.slice(0, 3), 3]);
    const signed = { ...settings, ...loop, experimental_toolApprovalSecret: "test" };
    await assert.rejects(
      call(() => generate(signed)),
      /signed approval requests/,
    );
  },
});
