import { readFile } from "node:fs/promises";
import * as ai from "ai";
import { type Handle, RetryAfter, type Run } from "caxton-sdk";
import { callOf, durable, type DurableOptions, type ToolContext } from "caxton-sdk/vercel-ai";
import { callers } from "../callers.js";

const caller = () => callers.getStore() ?? { toolCallId: "outside" };
export const currentCall = () => callOf(caller() as ToolContext);

/** Makes the target durable for whichever handler or tool calls it. */
export function wrap<T extends Parameters<typeof durable>[1]>(
  target: T,
  options?: DurableOptions,
): T {
  const bind = () => durable(caller(), target, options);
  return new Proxy(bind(), {
    get: (_, name) => Reflect.get(bind(), name),
    apply: (_, self, args): unknown =>
      Reflect.apply(bind() as unknown as () => unknown, self, args),
  });
}

export const generate = wrap(ai.generateText);
export const stream = wrap(ai.streamText);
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

const meter = new (class {
  #calls = 0;
  count() {
    return ++this.#calls;
  }
})();
export const getMeter = () => meter;
