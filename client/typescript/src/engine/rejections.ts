import { HandlerExit, OperationFailed } from "../errors.js";
import { membersOf } from "../failure/classifier.js";
import { get } from "../failure/responses.js";
import { warn } from "../failures.js";
import { currentInvocation, type Invocation } from "./invocation.js";

const owners = new WeakMap<object, Invocation | undefined>();
const wrappers = new WeakSet<object>();

/**
 * Keeps a promise that a handler awaits late, or that an unwinding rejects, from ending the process.
 * A listener would not suffice, because test runners and many programs have one that exits.
 */
export function containRejections(): void {
  if (wrappers.has(Reflect.get(process, "emit"))) return;
  const emit = process.emit.bind(process) as (...args: unknown[]) => boolean;
  process.emit = ((...args: [string, object, object]) => {
    const [event, subject, promise] = args;
    if (event === "rejectionHandled" && owners.has(subject)) {
      owners.get(subject)?.unhandled?.delete(subject);
      return true;
    }
    if (event !== "unhandledRejection") return emit(...args);
    const live = currentInvocation();
    if (!(subject instanceof HandlerExit)) {
      if (!live) return emit(...args);
      if (!(subject instanceof OperationFailed)) {
        const heard = emit(...args);
        if (heard || (live.root.closed && !isCausedByExit(subject))) return heard;
      }
      if (!live.root.closed) (live.unhandled ??= new Map()).set(promise, subject);
      else if (!live.ended.done)
        warn("a handler did not await a promise that was rejected:", subject);
    }
    owners.set(promise, live);
    return true;
  }) as typeof process.emit;
  wrappers.add(Reflect.get(process, "emit"));
}

function isCausedByExit(reason: unknown): boolean {
  return [get(reason, "cause"), ...membersOf(reason)].some((each) => each instanceof HandlerExit);
}
