import { checkInteger, checkOptions } from "./options.js";
import type { Init, pb } from "./protocol/index.js";
import { newQuestion, type Question, type QuestionOptions } from "./run/questions.js";

/**
 * Limits what a run and its descendants spend in one unit. A call that does not fit fails its run.
 * With `ask` or `approvers`, it waits instead until a person allows more, or until `timeout`.
 */
export interface Cap extends Pick<QuestionOptions, "approvers" | "timeout" | "noticeQueue"> {
  unit: string;
  limit: number;
  ask?: string;
}

/** The totals of all runs that share the cap of run `runId`, and its open request for more. */
export interface CapUsage {
  unit: string;
  limit: number;
  spent: number;
  reserved: number;
  runId: string;
  question?: Question;
}

export function capMessage(cap: Cap): Init<pb.SpendingCap> {
  checkOptions(cap, ["unit", "limit", "ask", "approvers", "timeout", "noticeQueue"]);
  const { unit, limit, ask: to, ...terms } = cap;
  const amount = checkInteger("limit", limit, 1, 10 ** 15);
  if (to !== undefined && typeof to !== "string")
    throw new TypeError(`ask is ${String(to)}, but must name a person or team`);
  if ((to ?? terms.approvers) !== undefined)
    return { unit, amount, ask: newQuestion("", { to, ...terms }) };
  if ((terms.timeout ?? terms.noticeQueue) !== undefined)
    throw new TypeError("a cap's timeout and noticeQueue need ask or approvers");
  return { unit, amount };
}

/** A cap replaces only the earlier one of its unit, as it does a declared one in the cluster. */
export function mergedCaps(given?: readonly Cap[], earlier?: readonly Cap[]) {
  if (given === undefined) return earlier;
  if (!Array.isArray(given))
    throw new TypeError('caps must be an array such as [{ unit: "tokens", limit: 50000 }]');
  const added = given as readonly Cap[];
  return [
    ...(earlier ?? []).filter(({ unit }) => added.every((cap) => cap.unit !== unit)),
    ...added,
  ];
}
