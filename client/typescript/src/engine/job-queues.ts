// These libraries start a job in the async context of the job before it. An operation would then
// count as part of whichever step came first, and have another key in a replay.
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { current, outside } from "./scope.js";

type Method = (...args: unknown[]) => unknown;

const METHODS = { "p-queue": ["add"], bottleneck: ["schedule", "submit"] };

/** Makes the jobs of the installed queue libraries run in the scope that added them. */
export async function bindJobQueues(): Promise<void> {
  for (const [name, methods] of Object.entries(METHODS)) {
    const copies = [import.meta.url, resolve(process.argv[1] ?? "main")].map((from) =>
      findPrototype(name, from).catch(() => undefined),
    );
    for (const prototype of new Set(await Promise.all(copies)))
      for (const method of methods)
        if (prototype?.[method]) prototype[method] = binding(prototype[method]);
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

function binding(add: Method): Method {
  return function (this: unknown, ...args) {
    const scope = current.getStore();
    const index = args.findIndex((each) => typeof each === "function");
    const job = args[index] as Method | undefined;
    if (job) args[index] = (...given: unknown[]) => current.run(scope, job, ...given);
    // The queue's own timers serve all runs.
    return outside(() => add.apply(this, args));
  };
}
