import { APICallError, isStepCount, tool } from "ai";
import { convertArrayToReadableStream, MockLanguageModelV4 } from "ai/test";
import { z } from "zod";
import { callers } from "./callers.js";

type Params = Parameters<MockLanguageModelV4["doGenerate"]>[0];

/** Calls the named tools, all with the same id, and then repeats the last message as its answer. */
export function scripted(tools: string[] = [], before?: (params: Params) => unknown) {
  const reply = async (params: Params) => {
    await before?.(params);
    const last = params.prompt.at(-1)!;
    const calls = (last.role === "user" ? tools : []).map(
      (toolName, n) =>
        ({ type: "tool-call", toolCallId: "id", toolName, input: `{"n":${n}}` }) as const,
    );
    const parts = last.content as { text?: string; output?: Record<string, string> }[];
    const text = parts.map(({ text, output }) => text ?? Object.values(output!).join(":")).join();
    const end = {
      finishReason: { unified: calls.length ? "tool-calls" : "stop", raw: undefined } as const,
      usage: { inputTokens: { total: 7 }, outputTokens: { total: 3 } } as never,
    };
    return { calls, text, end };
  };
  return new MockLanguageModelV4({
    async doGenerate(params) {
      const { calls, text, end } = await reply(params);
      return { content: [{ type: "text", text }, ...calls], warnings: [], ...end };
    },
    async doStream(params) {
      const { calls, text, end } = await reply(params);
      const stream = convertArrayToReadableStream([
        { type: "text-start", id: "t" } as const,
        ...[...text].map((delta) => ({ type: "text-delta", id: "t", delta }) as const),
        { type: "text-end", id: "t" } as const,
        ...calls,
        { type: "finish", ...end } as const,
      ]);
      return { stream };
    },
  });
}

export const loop = { stopWhen: isStepCount(5), prompt: "go " };

export function action(execute: (input: { n: number }) => unknown, more: object = {}) {
  return tool({
    inputSchema: z.object({ n: z.number() }),
    execute: (input, context) => callers.run(context, execute, input),
    ...more,
  });
}

export function httpError(statusCode: number, responseHeaders = {}) {
  return new APICallError({
    message: "scripted",
    url: "",
    requestBodyValues: {},
    statusCode,
    responseHeaders,
  });
}
