/// <reference types="node" preserve="true" />
// Makes programs for the Vercel AI SDK durable.
import * as ai from "ai";
import { current } from "../engine/scope.js";
import { FinalFailure } from "../errors.js";
import { handled } from "../latch.js";
import { Run, runs } from "../run/run.js";
import { placeOf, type ToolContext } from "./callers.js";
import { noteSurroundings } from "./closures.js";
import { Conversation } from "./conversation.js";
import { guardRun, installGuard } from "./guard.js";
import { checkDurableOptions, type DurableOptions } from "./options.js";
import { checkSupported, muted, recorded, type Settings } from "./settings.js";

export { ToolDenied } from "./approvals.js";
export { callOf, runOf, type ToolContext } from "./callers.js";
export type { CallOptions, DurableOptions, MeteredResponse } from "./options.js";
export { unrecorded } from "./unrecorded.js";

type Invoke = (settings: Settings) => unknown;

/**
 * Returns a version of `generateText`, `streamText` or a `ToolLoopAgent` that records its model and
 * tool calls in a run. A handler passes its run, and a tool passes the second argument of `execute`.
 */
export function durable<T extends ((settings: never) => unknown) | { version: "agent-v1" }>(
  caller: Run | ToolContext,
  target: T,
  options: DurableOptions = {},
): T {
  // The peer dependency admits any version, so that the rest of the SDK installs beside an old one.
  if (!("registerTelemetry" in ai && "settings" in ai.ToolLoopAgent.prototype))
    throw new TypeError("caxton-sdk/vercel-ai needs ai 7.1.5 or newer. Run 'npm install ai@7'");
  if (!(caller instanceof Run) && typeof caller?.toolCallId !== "string")
    throw new TypeError(
      "write durable(run, target), or in a tool 'execute: (input, context) => durable(context, target)'",
    );
  checkDurableOptions(options);
  installGuard();
  if (
    ([ai.generateText, ai.streamText, ai.generateObject, ai.streamObject] as unknown[]).includes(
      target,
    )
  ) {
    const plain = target as Invoke;
    return intercept(caller, plain, options, (conversation, call) =>
      plain(recorded(conversation, call)),
    ) as never;
  }
  if (target?.constructor !== ai.ToolLoopAgent || Object.hasOwn(target, "generate"))
    throw new TypeError(
      "durable() takes generateText, streamText, generateObject, streamObject or a ToolLoopAgent that is neither subclassed nor already durable. Put other calls in run.effect",
    );
  const agent = target as unknown as ai.ToolLoopAgent;
  const settings = agent.settings as Settings & { prepareCall?: Invoke };
  const method = (name: "generate" | "stream") =>
    intercept(
      caller,
      (call) => agent[name](call as never),
      options,
      (conversation, call) => {
        const prepareCall = async (base: Settings) =>
          recorded(conversation, ((await settings.prepareCall?.(base)) ?? base) as Settings);
        const copy = new ai.ToolLoopAgent({
          ...muted(conversation, settings),
          prepareCall,
        } as never);
        return copy[name](call as never);
      },
    );
  return Object.assign(new ai.ToolLoopAgent(settings as never), {
    generate: method("generate"),
    stream: method("stream"),
  }) as unknown as T;
}

function intercept(
  caller: Run | ToolContext,
  plain: Invoke,
  options: DurableOptions,
  inRun: (conversation: Conversation, call: Settings) => unknown,
): Invoke {
  const invoke = (run: Run, call: Settings, lostContext: boolean) => {
    guardRun(run.live);
    noteSurroundings(run.live.handler);
    const says = options.says ?? caller instanceof Run;
    // A transform may remove text that the reader must not see.
    if (says && !options.says && call.experimental_transform)
      throw run.live.fail(
        new FinalFailure(
          "live output bypasses experimental_transform. Accept that with 'says: true', or set 'says: false' and pass the transformed text to run.say",
        ),
      );
    const conversation = new Conversation(run, { ...options, says }, lostContext, call.abortSignal);
    checkSupported(conversation, call);
    const result = inRun(conversation, {
      ...muted(conversation, call),
      abortSignal: conversation.controller.signal,
      experimental_transform: [
        conversation.approvalIds.transform,
        conversation.outlet.transform,
        call.experimental_transform ?? [],
      ].flat(),
    });
    const leave = () => {
      if (conversation.exit) throw conversation.exit;
      conversation.outages.handOver();
    };
    const guarded = (value: unknown) => {
      // This method swallows the errors of the stream.
      const stream = value as { consumeStream?: (options?: Settings) => Promise<void> };
      const consume = stream.consumeStream?.bind(stream);
      if (consume)
        stream.consumeStream = (given) =>
          handled(consume(given && muted(conversation, given)).then(leave));
      return value;
    };
    return result instanceof Promise ? result.finally(leave).then(guarded) : guarded(result);
  };
  return (call) => {
    const place = placeOf(caller);
    if (!place) return plain(call);
    const { run, scope } = place;
    // Keys come from the agent's name, so a prefix from `run.scope` does not apply.
    return current.run(scope, invoke, runs.get(run.live)!, call, scope !== current.getStore());
  };
}
