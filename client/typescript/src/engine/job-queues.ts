// These libraries start a job in the async context of the job before it. An operation would then
// count as part of whichever step came first, and have another key in a replay.
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { giveUp } from "./races.js";
import { current, outside, type Scope } from "./scope.js";
import type { Timeout } from "./timers.js";

type Method = (...args: unknown[]) => unknown;

interface Timed {
  timeout?: number;
  signal?: AbortSignal;
}

type Watch = (timer: Timeout) => void;

/** The timeout that a queue is about to set for a job. */
let deadline: { scope: Scope; millis: number } | undefined;
let latestTimer: Timeout | undefined;

const METHODS = { "p-queue": ["add"], bottleneck: ["schedule", "submit"] };

/** Makes the jobs of the installed queue libraries run in the scope that added them. */
export async function bindJobQueues(watch: Watch): Promise<void> {
  for (const [name, methods] of Object.entries(METHODS)) {
    const copies = [import.meta.url, resolve(process.argv[1] ?? "main")].map((from) =>
      findPrototype(name, from).catch(() => undefined),
    );
    for (const prototype of new Set(await Promise.all(copies))) {
      for (const method of methods)
        if (prototype?.[method]) prototype[method] = binding(prototype[method], watch);
      if (prototype?._run) prototype._run = withExpiration(prototype._run);
    }
  }
}

async function findPrototype(name: string, from: string) {
  interface Exported {
    default?: Exported;
    prototype?: Record<string, Method>;
  }
  const { href } = pathToFileURL(createRequire(from).resolve(name));
  const exported = ((await import(href)) as Exported).default;
  return exported?.prototype ?? exported?.default?.prototype;
}

function binding(add: Method, watch: Watch): Method {
  return function (this: unknown, ...args) {
    const scope = current.getStore();
    const index = args.findIndex((each) => typeof each === "function");
    const job = args[index] as Method | undefined;
    const options: Timed =
      index === 0 ? { timeout: (this as Timed).timeout, ...(args[1] as Timed) } : {};
    const bound = (...given: unknown[]) => {
      const timer = latestTimer;
      const result = current.run(scope, job!, ...given);
      const signal = options.timeout ? (given[0] as Timed | undefined)?.signal : undefined;
      // From version 10 on, p-queue sets the timer before the job, and the timer aborts a signal.
      if (scope && timer && signal && signal !== options.signal) {
        current.run(scope, watch, timer);
        return givenUpOnAbort(result, signal);
      }
      expectDeadline(scope, options.timeout);
      return result;
    };
    if (job) args[index] = Object.assign(bound, { scope });
    // The queue's own timers serve all runs.
    return outside(() => add.apply(this, args));
  };
}

/** A wait for a run's signal must consume none after the job's timeout: see `watchSignal`. */
function givenUpOnAbort(result: unknown, signal: AbortSignal): Promise<unknown> {
  signal.addEventListener("abort", () => giveUp(result));
  return new Promise((resolve, reject) => void Promise.resolve(result).then(resolve, reject));
}

function withExpiration(run: Method): Method {
  return function (this: unknown, ...args) {
    const [, { task, options }, wait] = args as [
      unknown,
      { task: { scope?: Scope }; options: { expiration?: number } },
      number,
    ];
    expectDeadline(task.scope, options.expiration && wait + options.expiration);
    return run.apply(this, args);
  };
}

function expectDeadline(scope: Scope | undefined, millis: number | undefined): void {
  deadline = scope && millis ? { scope, millis } : undefined;
  if (deadline) queueMicrotask(() => (deadline = undefined));
}

/** Returns the scope of the job that a new timer limits, if there is one. */
export function scopeOfDeadline(timer: Timeout): Scope | undefined {
  latestTimer = timer;
  const scope = deadline?.millis === timer._idleTimeout ? deadline.scope : undefined;
  if (scope) deadline = undefined;
  return scope;
}
