// Tells equal requests apart by the branch of the handler, step or tool that makes them.
import type { Invocation } from "../engine/invocation.js";

const FRAMES_MAX = 100;

export interface Branch {
  /** Its index in each enclosing `Promise.all`, as in "0.2.". Absent if the stack does not show it. */
  path?: string;
  /** Something unrecorded may have decided when it got here. */
  unordered: boolean;
  /** A queue started it in another async context, which hides the step around it. */
  lostContext?: boolean;
}

export function currentBranch(live: Invocation): Branch {
  const { queue } = live.scope();
  // The queue does not notice a wait before the handler's first operation.
  if (!queue.begun.size && !live.isStarting) queue.reacting = false;
  const unordered = !queue.reacting || live.scheduler.jobs.isBusy;
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = FRAMES_MAX;
  const { stack = "" } = new Error();
  Error.stackTraceLimit = limit;
  const end = stack.search(/Invocation\.run |Tries\.once /);
  if (end < 0) return { unordered };
  const indexes = [...stack.slice(0, end).matchAll(/ Promise\.\w+ \(index (\d+)\)/g)];
  return { unordered, path: indexes.reduce((path, [, index]) => `${index}.${path}`, "") };
}

/** Whether neither the order of the calls nor their paths show that they are the same call. */
export function mayDiffer(a: Branch, b: Branch): boolean {
  // A lock that was requested after I/O is passed on in an order that only looks recorded.
  return areSiblings(a, b) || ((a.unordered || b.unordered) && a.path !== b.path);
}

/** Whether they are the same call even if their requests differ. */
export function areSame(a: Branch, b: Branch): boolean {
  return !mayDiffer(a, b) && !isUntraced(a) && !isUntraced(b);
}

export function isUntraced({ path, unordered }: Branch): boolean {
  return unordered && path === undefined;
}

export function areSiblings({ path: a }: Branch, { path: b }: Branch): boolean {
  return a !== undefined && b !== undefined && !a.startsWith(b) && !b.startsWith(a);
}

/** Whether a replay keeps the order of the two, or can tell them apart without it. */
export function areDistinct(earlier: Branch, later: Branch): boolean {
  if (!later.unordered || areSiblings(earlier, later)) return true;
  // The reverse proves nothing, because a branch has its parent's path until its first await.
  return later.path !== undefined && Boolean(earlier.path?.startsWith(later.path));
}
