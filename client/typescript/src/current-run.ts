import { currentInvocation } from "./engine/invocation.js";

/** Returns the id of the run whose handler, step or effect is calling, for use in log lines. */
export function currentRunId(): string | undefined {
  return currentInvocation()?.grant.taskId;
}
