// Tells when a handler's code has finished reacting to an outcome.
import { outside } from "./scope.js";

// A longer replay lets I/O and other runs proceed in between.
const TURNS_MAX = 256;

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
      outside(() => setImmediate(Activity.#idle));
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
