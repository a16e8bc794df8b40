// Tells when a handler's code has finished reacting to an outcome, and whether it has plain timers.
import { createHook } from "node:async_hooks";
import { current, outside, type Scope } from "./scope.js";

// A longer replay lets I/O and other runs proceed in between.
const TURNS_MAX = 256;
const TIMERS_PRUNED_AT = 256;

/**
 * Node.js drains the microtask and nextTick queues before each immediate. Immediates that are set
 * together run without a timer or I/O between them, so a replayed outcome beats a plain timer.
 */
export class Activity {
  // All invocations share the immediates, which cost as much as the rest of a delivery.
  static #waiting: Activity[] = [];
  static #scheduled = 0;
  static #running = false;
  /** Increases whenever the code is found idle. */
  turn = 0;
  #requested = false;

  /** `onIdle` may wake the code only if another call follows directly. */
  constructor(private readonly onIdle: (mayWake: boolean) => void) {}

  request(deliveries: number): void {
    if (!this.#requested) Activity.#waiting.push(this);
    this.#requested = true;
    while (!Activity.#running && Activity.#scheduled <= Math.min(deliveries, TURNS_MAX)) {
      Activity.#scheduled++;
      setImmediate(outside, Activity.#idle);
    }
  }

  static readonly #idle = () => {
    const waiting = Activity.#waiting;
    Activity.#waiting = [];
    Activity.#running = --Activity.#scheduled > 0;
    for (const activity of waiting) {
      activity.#requested = false;
      activity.turn++;
      activity.onIdle(Activity.#running);
    }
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
