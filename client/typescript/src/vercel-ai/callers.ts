// Finds whose call this is. The async context cannot say, because a shared limiter may start a job
// in the context of another run.
import type { EffectCall } from "../engine/effect-call.js";
import type { Scope } from "../engine/scope.js";
import { FinalFailure } from "../errors.js";
import { Run } from "../run/run.js";

/** The second argument of a tool's `execute`. */
export interface ToolContext {
  toolCallId: string;
  abortSignal?: AbortSignal;
}

// The key is the context's signal, which survives a copy of the context.
const tools = new WeakMap<AbortSignal, { run: Run; scope: Scope; call: EffectCall }>();
const toolScopes = new WeakSet<Scope>();

export function enterTool(signal: AbortSignal, run: Run, call: EffectCall): void {
  const scope = run.live.scope();
  tools.set(signal, { run, scope, call });
  toolScopes.add(scope);
}

function toolOf(context: ToolContext) {
  if (typeof context?.toolCallId !== "string")
    throw new TypeError("pass the second argument of the tool's execute function");
  return context.abortSignal && tools.get(context.abortSignal);
}

/** Returns the try of a tool call, or undefined if its agent is not durable. */
export function callOf(context: ToolContext): EffectCall | undefined {
  return toolOf(context)?.call;
}

/** Returns the run of a tool call, or undefined if its agent is not durable. */
export function runOf(context: ToolContext): Run | undefined {
  return toolOf(context)?.run;
}

export function placeOf(caller: Run | ToolContext): { run: Run; scope: Scope } | undefined {
  if (!(caller instanceof Run)) {
    const tool = toolOf(caller);
    if (!tool) return undefined;
    const scope = tool.run.live.scope();
    return enclosingTool(scope) === tool.scope && !scope.returned ? { run: tool.run, scope } : tool;
  }
  const { live } = caller;
  if (!enclosingTool(live.scope())) return { run: caller, scope: live.scope() };
  throw live.fail(
    new FinalFailure(
      "durable() got the run inside a tool. Write 'execute: (input, context) => durable(context, ...)'. " +
        "If the handler shares a queue with tools, pass AsyncResource.bind(fn) to that queue",
    ),
    live.root,
  );
}

function enclosingTool(scope?: Scope): Scope | undefined {
  return !scope || toolScopes.has(scope) ? scope : enclosingTool(scope.owner?.scope);
}
