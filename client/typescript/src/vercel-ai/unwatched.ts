// Warns about the objects of a run whose changes cannot be recorded. Rejecting them would also
// reject clients, whose changes a replay does not need.
import { ToolLoopAgent } from "ai";
import { warn } from "../failures.js";
import { Run } from "../run/run.js";
import { fieldsOf, isDataInstance } from "./snapshots.js";

const HARMLESS = [Run, ToolLoopAgent, Promise, RegExp, Error, AbortSignal];
const reported = new Set<string>();

export function warnUnwatched(what: string): void {
  if (reported.has(what)) return;
  reported.add(what);
  warn(
    `a replay skips recorded tools, and loses any change that they make to ${what}. Keep a run's data in plain objects, and create clients outside the handler`,
  );
}

export function checkWatched(object: object, name: string): void {
  if (HARMLESS.some((type) => object instanceof type)) return;
  if ("specificationVersion" in object || "~standard" in object) return;
  if (
    !fieldsOf(object) ||
    (isDataInstance(object) && String(object.constructor).includes("this.#"))
  )
    warnUnwatched(`the internals of '${name}' (${object.constructor?.name || "an object"})`);
}
