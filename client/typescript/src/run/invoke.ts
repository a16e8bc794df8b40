import { decode, encode, type Schema } from "../codec.js";
import { outside } from "../engine/scope.js";
import { decodeOnce } from "../engine/waits.js";
import { nextInput } from "./continuation.js";
import type { Run } from "./run.js";

/** Decodes a run's input, calls the handler and encodes its result. */
export async function invoke<In>(
  { live, queue }: Run,
  schema: Schema<In> | undefined,
  handler: (input: In) => unknown,
  defined?: object,
): Promise<Buffer> {
  live.handler = defined;
  const { payload } = live.grant;
  const what = `the input of '${queue}'`;
  const input = schema
    ? await outside(() => decodeOnce(live, "caxton-input", payload, schema, what))
    : (decode(payload, undefined, what) as In);
  // The first operation must also show whether something unrecorded has delayed it.
  live.root.queue.reacting = true;
  live.scheduler.advance(live.root);
  const value = await handler(input);
  const result = live.asksToContinue
    ? await nextInput(live, value, schema)
    : encode(value, `the result of '${queue}'`, false);
  if (live.root.waiters.size) await live.runForgottenBranches();
  return result;
}
