// Fails a run whose handler calls the AI SDK without a record, because each replay would pay again.
import * as ai from "ai";
import type { Telemetry, TelemetryOptions } from "ai";
import { currentInvocation } from "../engine/invocation.js";
import { FinalFailure } from "../errors.js";

function check(): void {
  const live = currentInvocation();
  if (!live || live.scope().owner || live.root.returned) return;
  throw live.fail(
    new FinalFailure(
      "the handler called the AI SDK without recording the call. Wrap the function or agent with durable(), or call it inside run.effect",
    ),
  );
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
