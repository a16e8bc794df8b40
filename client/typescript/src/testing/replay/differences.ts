// Describes how the last pass differs from the exported run.
import { isDeepStrictEqual } from "node:util";
import { decode } from "../../codec.js";
import { kindName } from "../../engine/keys.js";
import { OperationFailed } from "../../errors.js";
import { attempt } from "../../failure/responses.js";
import { describe, truncate } from "../../failures.js";
import { pb } from "../../protocol/index.js";
import type { ExportedRun } from "./export.js";
import type { Pass } from "./pass.js";
import type { Difference, ReplayReport } from "./report.js";
import type { StandIns } from "./stand-ins.js";

const SHOWN_BYTES_MAX = 500;

export function compare(run: ExportedRun, pass: Pass, standIns: StandIns): ReplayReport {
  const { outcome, unreached } = pass;
  const differences = [...changedOperations(run, pass, standIns)];
  const retried = differences.some(({ kind }) => kind === "RETRIED");
  const failure = outcome instanceof Error && compareFailure(run, pass, outcome);
  const stopped = failure || retried || standIns.isFull;
  for (const { key } of stopped ? [] : unreached)
    differences.push({ kind: "REMOVED", key, message: "recorded, but the code does not reach it" });
  // After a placeholder, the handler's outcome says nothing about a real run.
  const last = failure || (run.completed && !stopped && compareResult(run, pass));
  if (last && (last.kind === "CHANGED_KIND" || standIns.added.size === standIns.renamed.size))
    differences.push(last);
  const uncheckedKeys = [...(stopped ? unreached : []), ...pass.insideCalls].map(({ key }) => key);
  return { taskId: run.task.id, differences, uncheckedKeys };
}

function* changedOperations(
  run: ExportedRun,
  pass: Pass,
  { added, renamed }: StandIns,
): Generator<Difference> {
  const recorded = new Map(run.entries.map((entry) => [entry.key, entry]));
  const continued = run.completed || pass.unreached.length > 0;
  for (const key of new Set([...pass.begun.keys(), ...added.keys()])) {
    const entry = recorded.get(key);
    const name = kindName(added.get(key)?.kind ?? 0).toUpperCase();
    const [before, now] = [
      entry?.question.asked.permits,
      pass.log.writes.get(key)?.question?.permits,
    ];
    if (renamed.has(key))
      yield {
        kind: "RENAMED",
        key,
        message: `appears to replace '${renamed.get(key)}', so this ${name} would run again`,
      };
    else if (added.has(key))
      yield {
        kind: "ADDED",
        key,
        message: `this ${name} is new, but the run has already passed this point`,
      };
    else if (entry && now !== undefined && now !== before)
      yield {
        kind: "CHANGED_APPROVAL",
        key,
        message: `the run would ask again, because the call was ${before} and is now ${now}`,
      };
    else if (
      continued &&
      entry?.state === pb.EffectState.FAILED &&
      !pass.begun.get(key)!.ready &&
      !pass.outcome
    )
      yield { kind: "RETRIED", key, message: "it had no result, and the code would try it again" };
  }
}

function compareFailure(
  { task, completed, atRest }: ExportedRun,
  pass: Pass,
  error: Error,
): Difference | undefined {
  const { message } = error;
  const changed = /^key '(\S+)' was (recorded as [^.]+)/.exec(message);
  if (changed) return { kind: "CHANGED_KIND", key: changed[1]!, message: changed[2]! };
  const failedAlike = task.failures.some((each) => each.message === describe(error));
  const atEnd = !completed && !pass.unreached.length;
  if (atEnd && failedAlike) return undefined;
  if (message.includes(" cannot be decoded: ")) {
    const key =
      error instanceof OperationFailed
        ? error.key
        : (/^the result of '(\S+)'/.exec(message)?.[1] ?? "");
    const advice =
      key || task.payload.length ? "" : ". The export has no input; pass the option 'input'";
    return { kind: "UNDECODABLE", key, message: message + advice };
  }
  // The handler may not have seen the last recorded failure yet.
  if (atEnd && !atRest && error instanceof OperationFailed) return undefined;
  return { kind: "FAILED", key: "", message: `the handler threw ${describe(error)}` };
}

function compareResult({ task }: ExportedRun, { outcome, live }: Pass): Difference | undefined {
  const show = (data: Buffer) => truncate(String(data), SHOWN_BYTES_MAX) || "nothing";
  const read = (data: Buffer) => attempt(() => decode(data, undefined, "the result")) ?? data;
  let action = live.continuation ? "continues as new" : "is still waiting";
  if (Buffer.isBuffer(outcome) && !live.continuation) {
    if (isDeepStrictEqual(read(outcome), read(task.result))) return undefined;
    action = `returns ${show(outcome)}`;
  }
  return {
    kind: "DIFFERENT_RESULT",
    key: "",
    message: `the run returned ${show(task.result)}, but the code ${action}`,
  };
}
