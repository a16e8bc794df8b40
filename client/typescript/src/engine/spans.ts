// A span for each try of a step or effect, if the program has registered OpenTelemetry.
import { pb } from "../protocol/index.js";
import {
  type Context,
  inContext,
  openTelemetry,
  remoteContext,
  SPAN,
  type Span,
  traceHeaders,
  type TraceHeaders,
} from "../trace.js";
import type { Invocation } from "./invocation.js";
import { outside, type Scope } from "./scope.js";

// The key under which a context names the scope that it belongs to.
const OWNER = Symbol("caxton scope");
const STATUS_ERROR = 2;

/** Calls a handler in its caller's trace, and never in one that the worker happens to be in. */
export function inCallersTrace<T>(live: Invocation, handler: () => T): T {
  return inContext(openTelemetry() && parentIn(live, live.root), handler);
}

/** A worker without OpenTelemetry still hands on the trace that it was given. */
export function traceOfChild(live: Invocation): TraceHeaders {
  return (openTelemetry() && traceHeaders(parentIn(live, live.scope()))) ?? live.grant;
}

/** A shared limiter can call one run's code in the context of another. */
function parentIn(live: Invocation, scope: Scope): Context {
  const active = openTelemetry()?.context?.active();
  if (active?.getValue(OWNER) === scope) return active;
  return (scope.trace ??= remoteContext(live.grant).setValue(OWNER, scope));
}

/** Also sets the trace context of the try's scope. */
export function startSpan(
  live: Invocation,
  scope: Scope,
  number: number,
  isLookUp: boolean,
): Span | undefined {
  const tracer = openTelemetry()?.trace?.getTracer("caxton");
  if (!tracer) return undefined;
  const operation = scope.owner!;
  const kind = isLookUp ? "look-up" : operation.kind === pb.EntryKind.STEP ? "step" : "effect";
  const attributes = {
    "caxton.fleet": live.agent.transport.settings.fleet,
    "caxton.function": live.grant.queue,
    "caxton.run.id": live.grant.taskId,
    "caxton.kind": kind,
    "caxton.key": operation.key,
    "caxton.try": number,
  };
  const parent = parentIn(live, operation.scope);
  const span = outside(() => tracer.startSpan(`${kind} ${operation.key}`, { attributes }, parent));
  scope.trace = parent.setValue(SPAN, span).setValue(OWNER, scope);
  return span;
}

export function endSpan(span: Span, scope: Scope, failure?: { error: unknown }): void {
  if (failure) {
    // The message may quote a payload.
    span.setAttribute("error.type", typeOf(failure.error));
    span.setStatus({ code: STATUS_ERROR });
  } else if (!scope.succeeded) span.setAttribute("caxton.interrupted", true);
  // An exporter's timers must not count as the handler's.
  outside(() => span.end());
}

function typeOf(error: unknown): string {
  if (!(error instanceof Error)) return typeof error;
  return error.name === "Error" ? error.constructor.name : error.name;
}
