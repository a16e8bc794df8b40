import { createHook } from "node:async_hooks";
import { currentInvocation } from "./invocation.js";
import { bindJobQueues, scopeOfDeadline } from "./job-queues.js";
import { watchAborts } from "./aborts.js";
import { watchRaces } from "./races.js";
import { containRejections } from "./rejections.js";
import { current } from "./scope.js";
import type { Timeout } from "./timers.js";

const resourceCallbacks = {
  trackPromises: false,
  init(_id: number, type: string, _trigger: number, resource: Timeout) {
    if (type === "PROMISE") return;
    const job = type === "Timeout" && scopeOfDeadline(resource);
    if (job) current.run(job, watch, type, resource);
    else watch(type, resource);
  },
};

function watch(type: string, resource: Timeout): void {
  const live = currentInvocation();
  if (!live) return;
  const scope = live.scope();
  if (scope.closed) return;
  if (type !== "Timeout") {
    if (!scope.owner) live.scheduler.jobs.add(type, resource);
  }
  // The idle timers of sockets are unreferenced from the start.
  else if (!resource._repeat && resource.hasRef()) live.scheduler.timersOf(scope).add(resource);
}

let installed: Promise<void> | undefined;

/** These process-wide hooks stay installed, because a handler can outlive its worker. */
export function watchHandlers(): Promise<void> {
  if (installed) return installed;
  createHook(resourceCallbacks).enable();
  watchRaces();
  watchAborts();
  containRejections();
  return (installed = bindJobQueues((timer) => watch("Timeout", timer)));
}
