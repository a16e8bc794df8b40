// The agent of the differential test in client/python/tests/adapters.
import { createInterface } from "node:readline";
import { createOpenAI } from "@ai-sdk/openai";
import { APICallError, isStepCount, streamText, tool, ToolLoopAgent } from "ai";
import { App, type Run } from "caxton-sdk";
import { callOf, durable } from "caxton-sdk/vercel-ai";
import { z } from "zod";

interface Request {
  prompt: string;
  stream: boolean;
}

const [mode, url] = process.argv.slice(2);
const plain = mode === "plain";

async function post(job: string, key?: string) {
  const response = await fetch(`${url}/tool`, {
    method: "POST",
    body: JSON.stringify({ job, key }),
  });
  if (!response.ok) throw new Error(await response.text());
  return response.text();
}

const inputSchema = z.object({ job: z.string() });
const work = tool({
  inputSchema,
  execute: ({ job }, context) => post(job, callOf(context)?.idempotencyKey),
});
const decide = ({ job }: { job: string }) =>
  job.endsWith("-no") ? ({ type: "denied", reason: "Too much." } as const) : "approved";
const common = {
  model: createOpenAI({ baseURL: `${url}/v1`, apiKey: "unused" }).chat("scripted"),
  tools: { work, pay: work },
  toolApproval: { pay: plain ? decide : ("user-approval" as const) },
  stopWhen: isStepCount(20),
};
const helper = new ToolLoopAgent(common);
const delegate = tool({
  inputSchema,
  execute: async ({ job }, context) =>
    (
      await (plain ? helper : durable(context, helper)).generate({
        prompt: job,
        abortSignal: context.abortSignal,
      })
    ).text,
});
const settings = { ...common, tools: { ...common.tools, delegate } };
const main = new ToolLoopAgent(settings);

async function converse({ prompt, stream }: Request, run?: Run, chunks: string[] = []) {
  try {
    if (!stream) {
      const { text, totalUsage } = await (run ? durable(run, main) : main).generate({ prompt });
      return { output: text, usage: totalUsage };
    }
    const result = (run ? durable(run, streamText) : streamText)({
      ...settings,
      prompt,
      onError: () => undefined,
    });
    for await (const part of result.fullStream) {
      if (part.type === "error") throw part.error;
      if (part.type === "text-delta") chunks.push(part.text);
    }
    return { output: await result.text, usage: await result.totalUsage };
  } catch (error) {
    if (APICallError.isInstance(error) && error.statusCode === 400)
      return { output: "refused", usage: null };
    throw error;
  }
}

if (plain) {
  for await (const line of createInterface(process.stdin)) {
    const request = JSON.parse(line) as Request;
    const chunks: string[] = [];
    const result = await converse(request, undefined, chunks);
    await post(`${request.prompt}-end`);
    console.log(JSON.stringify({ ...result, text: chunks.join("") }));
  }
} else {
  const app = new App();
  app.task("agent", async (run, request: Request) => {
    const result = await converse(request, run);
    await run.effect("end", (call) => post(`${request.prompt}-end`, call.idempotencyKey));
    return result;
  });
  await app.serve();
}
