import { createHook } from "node:async_hooks";
import { currentInvocation } from "./invocation.js";
import { watchRaces } from "./races.js";
import { containRejections } from "./rejections.js";
import type { Timeout } from "./timers.js";

const timerCallbacks = {
  trackPromises: false,
  init(_id: number, type: string, _trigger: number, timer: Timeout) {
    const live = type === "Timeout" && currentInvocation();
    if (!live || live.scope().owner || live.root.closed) return;
    // The idle timers of sockets are unreferenced from the start.
    if (!timer._repeat && timer.hasRef()) live.scheduler.timers.add(timer);
  },
};

let watching = false;

/** These process-wide hooks stay installed, because a handler can outlive its worker. */
export function watchHandlers(): void {
  if (watching) return;
  watching = true;
  createHook(timerCallbacks).enable();
  watchRaces();
  containRejections();
}
