// Reaches the program's OpenTelemetry through the registry that all 1.x copies of its API share.
// This needs no dependency, and also works in a bundle.

const REGISTRY = Symbol.for("opentelemetry.js.api.1");
export const SPAN = Symbol.for("OpenTelemetry Context Key SPAN");
const TRACESTATE_MAX = 512;

export interface Context {
  getValue(key: symbol): unknown;
  setValue(key: symbol, value: unknown): Context;
  deleteValue(key: symbol): Context;
}

export interface Span {
  spanContext(): { traceId: string; spanId: string; traceFlags: number; traceState?: TraceState };
  setAttribute(name: string, value: string | boolean): unknown;
  setStatus(status: { code: number }): unknown;
  end(): unknown;
}

interface TraceState {
  get(key: string): string | undefined;
  set(key: string, value: string): TraceState;
  unset(key: string): TraceState;
  serialize(): string;
}

interface Registry {
  trace?: {
    getTracer(name: string): { startSpan(name: string, options: object, parent: Context): Span };
  };
  context?: { active(): Context; with<T>(context: Context, work: () => T): T };
}

export interface TraceHeaders {
  traceparent: string;
  tracestate: string;
}

export function openTelemetry(): Registry | undefined {
  return (globalThis as { [REGISTRY]?: Registry })[REGISTRY];
}

export function inContext<T>(context: Context | undefined, work: () => T): T {
  const manager = openTelemetry()?.context;
  return context && manager ? manager.with(context, work) : work();
}

/** Tasks always carry W3C headers, whichever propagator the program has chosen. */
export function traceHeaders(
  context = openTelemetry()?.context?.active(),
): TraceHeaders | undefined {
  const span = (context?.getValue(SPAN) as Span | undefined)?.spanContext();
  if (!span) return undefined;
  const flags = (span.traceFlags & 0xff).toString(16).padStart(2, "0");
  const traceparent = `00-${span.traceId}-${span.spanId}-${flags}`.toLowerCase();
  if (!/^00-(?!0+-)[\da-f]{32}-(?!0+-)[\da-f]{16}-/.test(traceparent)) return undefined;
  const state = span.traceState?.serialize() ?? "";
  return { traceparent, tracestate: state.length > TRACESTATE_MAX ? "" : state };
}

/** Returns a context that holds nothing but the span which the headers name. */
export function remoteContext({ traceparent, tracestate }: TraceHeaders): Context {
  if (!traceparent) return contextOf({});
  const [, traceId, spanId, flags] = traceparent.split("-");
  const traceState = tracestate ? stateOf(tracestate.split(/\s*,\s*/)) : undefined;
  const ids = { traceId, spanId, traceFlags: parseInt(flags!, 16), traceState, isRemote: true };
  const ignore = (): object => span;
  const span = {
    spanContext: () => ids,
    isRecording: () => false,
    setAttribute: ignore,
    setAttributes: ignore,
    addEvent: ignore,
    addLink: ignore,
    addLinks: ignore,
    setStatus: ignore,
    updateName: ignore,
    recordException: ignore,
    end: ignore,
  };
  return contextOf({ [SPAN]: span });
}

function contextOf(values: Record<symbol, unknown>): Context {
  return {
    getValue: (key) => values[key],
    setValue: (key, value) => contextOf({ ...values, [key]: value }),
    deleteValue: (key) => contextOf({ ...values, [key]: undefined }),
  };
}

function stateOf(entries: string[]): TraceState {
  const without = (key: string) => entries.filter((entry) => !entry.startsWith(`${key}=`));
  return {
    get: (key) => entries.find((entry) => entry.startsWith(`${key}=`))?.slice(key.length + 1),
    set: (key, value) => stateOf([`${key}=${value}`, ...without(key)]),
    unset: (key) => stateOf(without(key)),
    serialize: () => entries.join(","),
  };
}
