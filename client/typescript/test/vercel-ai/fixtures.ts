import { readFile } from "node:fs/promises";
import * as ai from "ai";
import { type Handle, RetryAfter, type Run } from "caxton-sdk";
import { durable } from "caxton-sdk/vercel-ai";

export const generate = durable(ai.generateText);
export const stream = durable(ai.streamText);
export const never = () => new Promise(() => undefined);
export const io = () => readFile("package.json");
export const timedOut = () => Promise.reject(new DOMException("late", "TimeoutError"));

export async function output(handle: Handle) {
  let all = "";
  for await (const { text, replaces } of handle.follow()) all = replaces ? text : all + text;
  return all;
}

/** Ends the first attempt from a callback, whose errors the AI SDK would ignore. */
export function interrupt(run: Run) {
  if (run.attempt === 1)
    (run as unknown as { live: { fail(error: Error): void } }).live.fail(new RetryAfter(0));
}
