// Keeps a child's unknown outcome from reaching a model, which would make the call again.
import { FinalFailure } from "../errors.js";
import { pb } from "../protocol/index.js";
import type { Entry } from "./history.js";
import type { Scope } from "./scope.js";

/** Returns the error that ends the attempt, if this scope must not handle the failure. */
export function doubtOf(scope: Scope, entry: Entry | undefined, cause: Error): Error | undefined {
  for (let call = scope.owner; call && entry?.inDoubt; call = call.scope.owner)
    if (call.kind === pb.EntryKind.EFFECT)
      return new FinalFailure(
        `child '${entry.key}' failed with an unknown outcome, so its caller may have acted. Fix the cause, or use 'caxton effect settle' on ${entry.childId}, and resume this run: ${entry.failure}`,
        { cause },
      );
  return undefined;
}
