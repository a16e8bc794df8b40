import { decode, encode, type Schema } from "../codec.js";
import type { Invocation } from "../engine/invocation.js";
import { findAnyLostSignal } from "../engine/races.js";
import { outside } from "../engine/scope.js";
import { FinalFailure } from "../errors.js";

/** A handler's request to start its run again with an empty history. */
export class Continuation {
  constructor(readonly input: unknown) {}
}

/** Takes the result of a handler that has called `continueAsNew`, and encodes the next input. */
export async function nextInput(
  live: Invocation,
  result: unknown,
  schema?: Schema<unknown>,
): Promise<Buffer> {
  if (!(result instanceof Continuation))
    throw new FinalFailure("the handler must return the result of run.continueAsNew");
  // Such a cluster would also reject the other completions in the batch.
  if (live.agent.olderCluster)
    throw new FinalFailure(
      "run.continueAsNew needs feature level 12; run 'caxton cluster raise-level'",
    );
  const lost = findAnyLostSignal(live.root);
  if (lost) throw lost;
  const { position, lastSignal } = live.root.queue;
  live.continuation = { seen: Math.max(position, lastSignal) };
  const what = `the next input of '${live.grant.queue}'`;
  const input = encode(result.input, what);
  // A run that fails here still has its history, so corrected code can resume it.
  if (schema) await outside(() => decode(input, schema, what));
  return input;
}
