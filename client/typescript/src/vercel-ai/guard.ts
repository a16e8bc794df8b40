// Fails a run that uses a durable agent and also calls the AI SDK without a record, because each
// replay would pay again. Other handlers in the process may have their own way to record calls.
import * as ai from "ai";
import type { Telemetry, TelemetryOptions } from "ai";
import { currentInvocation, type Invocation } from "../engine/invocation.js";
import { FinalFailure } from "../errors.js";
import { warn } from "../failures.js";

const PROBLEM =
  "the handler called the AI SDK without recording the call. Wrap the function or agent with durable(), or call it inside run.effect";

const guarded = new WeakSet<Invocation>();
const unrecorded = new WeakSet<Invocation>();
let warned = false;

export function guardRun(live: Invocation): void {
  guarded.add(live);
  if (unrecorded.has(live)) throw live.fail(new FinalFailure(PROBLEM));
}

function check(): void {
  const live = currentInvocation();
  if (!live || live.scope().owner || live.root.returned) return;
  unrecorded.add(live);
  if (guarded.has(live)) throw live.fail(new FinalFailure(PROBLEM));
  if (!warned) warn(`in run ${live.grant.taskId}, ${PROBLEM}`);
  warned = true;
}

const guard: Telemetry = {
  onStart: check,
  // The AI SDK ignores what `onStart` throws.
  executeLanguageModelCall({ execute }) {
    check();
    return execute();
  },
};

export function installGuard(): void {
  if (!globalThis.AI_SDK_TELEMETRY_INTEGRATIONS?.includes(guard)) ai.registerTelemetry(guard);
}

export function withoutGuard(telemetry?: TelemetryOptions): TelemetryOptions {
  const others = globalThis.AI_SDK_TELEMETRY_INTEGRATIONS?.filter((each) => each !== guard);
  return { ...telemetry, integrations: telemetry?.integrations ?? others };
}
