import type { App } from "../../app.js";
import { encode } from "../../codec.js";
import { watchHandlers } from "../../engine/hooks.js";
import { UnreadableReference } from "../../errors.js";
import { DurableFunction } from "../../function.js";
import { checkOptions } from "../../options.js";
import { type Duration, limit } from "../../time.js";
import { compare } from "./differences.js";
import { ADVICE, ExportedRun } from "./export.js";
import { Pass } from "./pass.js";
import { ReplayFailed, type ReplayReport } from "./report.js";
import { StandIns } from "./stand-ins.js";

export interface ReplayOptions<In> {
  /** The input of a finished run whose queue did not keep it. */
  input?: In;
  /** Limits each call of the handler. The default is 90 seconds. */
  timeout?: Duration;
}

/**
 * Replays the output of `caxton run export`, given as a file, as text or parsed, and throws
 * `ReplayFailed` if the code differs. It needs no cluster and never calls the code of a step or
 * effect. The handler's other code runs, possibly several times.
 */
export async function checkReplay<In, Out>(
  target: DurableFunction<In, Out>,
  history: string | URL | object,
  options: ReplayOptions<In> = {},
): Promise<ReplayReport> {
  checkOptions(options, ["input", "timeout"]);
  const handler =
    target instanceof DurableFunction && (target.app as App).handlers.get(target.name);
  if (!handler)
    throw new TypeError(
      "checkReplay needs the result of app.task. A keyed agent's export lacks its state",
    );
  const run = await ExportedRun.read(history);
  if (run.task.queue !== target.name)
    throw new TypeError(`the export is a run of '${run.task.queue}', not of '${target.name}'`);
  if ("input" in options) run.task.payload = encode(options.input, "the input");
  await watchHandlers();
  const standIns = new StandIns(run);
  let pass;
  do pass = await new Pass(run, standIns.entries).play(handler, limit(options.timeout ?? "90s"));
  while (standIns.learn(pass));
  if (pass.outcome instanceof UnreadableReference)
    throw new TypeError(`the export refers to values in an object store. ${ADVICE} and --store`);
  const report = compare(run, pass, standIns);
  if (report.differences.length) throw new ReplayFailed(report);
  return report;
}
