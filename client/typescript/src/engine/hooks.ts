import { createHook } from "node:async_hooks";
import { currentInvocation } from "./invocation.js";
import { bindJobQueues } from "./job-queues.js";
import { watchRaces } from "./races.js";
import { containRejections } from "./rejections.js";
import type { Timeout } from "./timers.js";

const resourceCallbacks = {
  trackPromises: false,
  init(_id: number, type: string, _trigger: number, resource: Timeout) {
    const live = type !== "PROMISE" && currentInvocation();
    if (!live) return;
    const scope = live.scope();
    if (scope.closed) return;
    if (type !== "Timeout") {
      if (!scope.owner) live.scheduler.jobs.add(type, resource);
    }
    // The idle timers of sockets are unreferenced from the start.
    else if (!resource._repeat && resource.hasRef()) live.scheduler.timersOf(scope).add(resource);
  },
};

let installed: Promise<void> | undefined;

/** These process-wide hooks stay installed, because a handler can outlive its worker. */
export function watchHandlers(): Promise<void> {
  if (installed) return installed;
  createHook(resourceCallbacks).enable();
  watchRaces();
  containRejections();
  return (installed = bindJobQueues());
}
