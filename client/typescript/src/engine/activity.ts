// Tells when a handler's code has finished reacting to an outcome, and whether it has plain timers.
import { createHook } from "node:async_hooks";
import { current, type Scope } from "./scope.js";

// A longer replay lets I/O and other runs proceed in between.
const TURNS_MAX = 256;
const TIMERS_PRUNED_AT = 256;

/**
 * Node.js drains the microtask and nextTick queues before each immediate. Immediates that are set
 * together run without a timer or I/O between them, so a replayed outcome beats a plain timer.
 */
export class Activity {
  /** Increases whenever the code is found idle. */
  turn = 0;
  #scheduled = 0;
  #requested = false;

  /** `onIdle` may wake the code only if another call follows directly. */
  constructor(private readonly onIdle: (mayWake: boolean) => void) {}

  request(deliveries: number): void {
    this.#requested = true;
    if (this.#scheduled) return;
    this.#scheduled = 1 + Math.min(deliveries, TURNS_MAX);
    for (let i = 0; i < this.#scheduled; i++) setImmediate(this.#idle);
  }

  readonly #idle = () => {
    this.#scheduled--;
    if (!this.#requested) return;
    this.#requested = false;
    this.turn++;
    current.run(undefined, this.onIdle, this.#scheduled > 0);
  };
}

const callbacks = {
  trackPromises: false,
  init(_id: number, type: string, _trigger: number, timer: object) {
    const scope = type === "Timeout" && current.getStore();
    if (!scope || scope.owner || scope.closed) return;
    if ((scope.timers ??= []).push(timer as NodeJS.Timeout) % TIMERS_PRUNED_AT === 0)
      hasTimers(scope);
  },
};

/** Unwinding would decide a race between a wait and a plain timer, so timers must be known. */
export const timerHook = createHook(callbacks);

export function hasTimers(scope: Scope): boolean {
  scope.timers &&= scope.timers.filter(
    (timer) => !Reflect.get(timer, "_destroyed") && !Reflect.get(timer, "_repeat"),
  );
  return Boolean(scope.timers?.length);
}
